import assert from "node:assert/strict";
import { machineOf } from "../../../../components/host/machines/recorded.ts";
import { abandonedCreations, keyOf } from "../../../../components/internal/pulumi/abandoned.ts";
import { assignments } from "../../../../components/internal/shell/scriptText.ts";
import { inPlain } from "../../../../components/internal/state/fromExport.ts";
import {
  REMOTE_COMMAND,
  type StoredResource,
} from "../../../../components/internal/state/resource.ts";
import { asSecret, hasSecret } from "../../../../components/internal/state/secrets.ts";
import {
  sortPendingScripts,
  withCreated,
  withRerunMarks,
} from "../../../../lab/recovery/pendingScripts.ts";

const urnOf = (type: string, name: string) => `urn:pulumi:s::p::${type}::${name}`;
const PARENT = { urn: urnOf("dockernet:index:Thing", "thing"), type: "dockernet:index:Thing" };
const PROVIDER = { urn: urnOf("pulumi:providers:command", "default"), type: "provider", id: "1" };
const VM = { urn: urnOf("cloud:Vm", "vm"), type: "cloud:Vm", id: "i-1" };
const BASE = [PARENT, PROVIDER, VM];

function script(variables: Record<string, string> = {}, host = "10.0.0.1"): StoredResource {
  const all = { STEP: "s", dockernet_object: "object", dockernet_run: "run", ...variables };
  return {
    urn: urnOf(REMOTE_COMMAND, "step"),
    type: REMOTE_COMMAND,
    parent: PARENT.urn,
    provider: `${PROVIDER.urn}::1`,
    inputs: {
      stdin: asSecret(`${assignments(all)}\nup() { :; }\n`),
      create: "timeout -k 30 300 sh -s -- up",
      connection: { host, hostKey: "ssh-ed25519 AAAA" },
    },
  };
}
const recorded = (
  resource: StoredResource,
  more: Partial<StoredResource> = {},
): StoredResource => ({
  ...resource,
  id: "former",
  outputs: resource.inputs,
  ...more,
});
const creating = (resource: StoredResource) => [{ type: "creating", resource }];

describe("a pending creation of a script", () => {
  const onVm = (MACHINE: string) => ({ ...script({ MACHINE }), deletedWith: VM.urn });
  const ofOldRelease = { ...script(), inputs: { stdin: "STEP='s'\n" } };
  const CASES: [what: string, fate: string, pending: StoredResource, state: StoredResource[]][] = [
    ["is new", "record", script(), BASE],
    ["was recorded by a later up", "drop", script(), [...BASE, recorded(script())]],
    [
      "follows its own deletion",
      "record",
      script(),
      [...BASE, recorded(script(), { pendingReplacement: true })],
    ],
    ["is on another machine", "record", script(), [...BASE, recorded(script({}, "10.0.0.2"))]],
    ["is on a VM of the state", "record", onVm("i-1"), BASE],
    ["has ended with its VM", "drop", onVm("i-0"), BASE],
    ["keeps no receipt", "drop", ofOldRelease, BASE],
    ["has outlived a destroy", "remove", script(), []],
    ["has lost its component", "remove", script(), [PROVIDER]],
    [
      "has lost its component, while the state has its object",
      "drop",
      script(),
      [PROVIDER, recorded(script({ dockernet_run: "later" }))],
    ],
  ];
  for (const [what, fate, pending, state] of CASES) {
    it(`that ${what}: ${fate}`, () => {
      const { toRecord, toRemove } = sortPendingScripts(creating(pending), state, []);
      const expected = ["record", "remove"].map((each) => (each === fate ? [pending] : []));
      assert.deepEqual([toRecord, toRemove], expected);
    });
  }

  it("is dropped with a lost host", () => {
    const lost = machineOf(inPlain(script())) ?? assert.fail();
    assert.deepEqual(sortPendingScripts(creating(script()), BASE, [lost]).toRecord, []);
  });

  it("is recorded with a secret output, and without edges to missing resources", () => {
    const pending = { ...script(), dependencies: [VM.urn, urnOf("cloud:Vm", "gone")] };
    const created = withCreated(BASE, pending, "printed").at(-1) ?? assert.fail();
    assert.deepEqual(
      [inPlain(created).outputs?.stdout, hasSecret(created.outputs?.stdout), created.dependencies],
      ["printed", true, [VM.urn]],
    );
  });

  it("leaves only another object for Pulumi to delete, because down would remove the new object", () => {
    const marksAfter = (former: StoredResource) =>
      withCreated([...BASE, former], script(), "")
        .slice(BASE.length)
        .map((each) => [each.id === "former", each.delete === true]);
    const replaced = [[false, false]];
    assert.deepEqual(marksAfter(recorded(script({ dockernet_run: "earlier" }))), replaced);
    const elsewhere = script({}, "10.0.0.2");
    assert.deepEqual(marksAfter(recorded(elsewhere, { pendingReplacement: true })), replaced);
    assert.deepEqual(marksAfter(recorded(elsewhere)), [...replaced, [true, true]]);
  });

  it("fails a run only if the creation is dockernet's, and the program does not declare it", () => {
    const container = (types: string) => ({ urn: urnOf(types, types.slice(0, 7)), type: "" });
    const operations = [
      ...creating(script()),
      ...creating(container("dockernet:index:Container$docker:index/container:Container")),
      ...creating(container("docker:index/container:Container")),
      ...creating({ urn: "urn:pulumi:s::dockernet::pulumi:providers:command::default", type: "" }),
      { type: "deleting", resource: PARENT },
    ];
    assert.deepEqual(abandonedCreations(operations, new Set()), ["step", "dockern"]);
    const declared = new Set([keyOf(REMOTE_COMMAND, "step")]);
    assert.deepEqual(abandonedCreations(operations, declared), ["dockern"]);
    assert.deepEqual(abandonedCreations([{ type: "creating", resource: PARENT }], new Set()), []);
  });
});

describe("a pending update or deletion of a script", () => {
  it("makes the recorded text differ from the program's, and keeps the text secret", () => {
    const before = recorded(script());
    const operations = ["updating", "deleting"].map((type) => ({ type, resource: script() }));
    const { toRerun } = sortPendingScripts(operations, [...BASE, before], []);
    const after = withRerunMarks([...BASE, before], toRerun);
    assert.deepEqual([toRerun.length, after.slice(0, -1)], [2, BASE]);
    const marked = after.at(-1) ?? assert.fail();
    const [was, is] = [before, marked].map((each) => String(inPlain(each).outputs?.stdin));
    assert.match(String(is).slice(was?.length), /^#.*\n$/);
    assert.ok(hasSecret(marked.inputs?.stdin) && hasSecret(marked.outputs?.stdin));
  });
});
