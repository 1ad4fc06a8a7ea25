import assert from "node:assert/strict";
import fc from "fast-check";
import {
  interfaceNameProblem,
  namespaceNameProblem,
} from "../../../../../components/internal/util/kernelNames.ts";
import {
  hostId,
  hostOf,
  nodeId,
  parseNodeId,
} from "../../../../../components/internal/util/nodeId.ts";

describe("the id of a topology node", () => {
  const cases: readonly (readonly [
    id: string,
    kind: string,
    name: string,
    on: string | undefined,
  ])[] = [
    ["container:web", "container", "web", undefined],
    ["container:web@docker-node1", "container", "web", "docker-node1"],
    ["port:127.0.0.1:80", "port", "127.0.0.1:80", undefined],
    ["host:", "host", "", undefined],
    ["host:docker-node1", "host", "docker-node1", undefined],
    ["namespace:a%40b", "namespace", "a@b", undefined],
    ["namespace:50%25@vm", "namespace", "50%", "vm"],
  ];
  for (const [id, kind, name, on] of cases) {
    it(`is formatted as, and parsed from, ${id}`, () => {
      assert.equal(nodeId(kind, name, on), id);
      assert.deepEqual(parseNodeId(id), { kind, name, on });
    });
  }

  it("parses back to the kind, name and host that it was built from, for any strings", () => {
    const part = fc.oneof(fc.string(), fc.stringMatching(/^[%@:a240]*$/));
    const host = fc.option(part, { nil: undefined });
    const kind = fc.constantFrom("container", "network", "namespace", "port");
    fc.assert(
      fc.property(kind, part, host, (kind, name, on) => {
        assert.deepEqual(parseNodeId(nodeId(kind, name, on)), { kind, name, on });
      }),
    );
  });

  it("supports a name with an @, which the kernel allows", () => {
    assert.deepEqual(
      [namespaceNameProblem("a@b"), interfaceNameProblem("a@b")],
      [undefined, undefined],
    );
    assert.notEqual(nodeId("namespace", "a@b", undefined), nodeId("namespace", "a", "b"));
  });

  it("yields the host's name for a remote host or a node on it, and undefined for a local node", () => {
    assert.deepEqual(
      [hostId(undefined), hostId("vm"), nodeId("member", "a", "vm"), "container:web"].map(hostOf),
      [undefined, "vm", "vm", undefined],
    );
  });
});
