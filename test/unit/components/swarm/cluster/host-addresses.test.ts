import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { identityProblem } from "../../../../../components/host/access/identity.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import {
  changedAddressProblem,
  exclusionProblem,
  missingAddressProblem,
  parseHostAddresses,
  type SurveyedNode,
} from "../../../../../components/swarm/cluster/addresses.ts";
import { naming } from "../../../../support/assertions.ts";
import { fakePrograms } from "../../../fakes.ts";

const OLD = "198.51.100.11";
const NEW = "10.0.0.11";

describe("the identity of a host", () => {
  const machine = (address: string, identity?: string, hostKey = "ssh-ed25519 AAAA") => ({
    address,
    identity,
    hostKey,
  });

  for (const [what, recorded, now, advised] of [
    ["a new address", machine(OLD), machine(NEW), OLD],
    [
      "a new address and key comment",
      machine(OLD),
      machine(NEW, undefined, "ssh-ed25519 AAAA me"),
      OLD,
    ],
    ["a new identity for a deployed host", machine(OLD, OLD), machine(OLD, "node1"), OLD],
    ["a removed identity", machine(OLD, "node1"), machine(OLD), "node1"],
    ["the advised identity", machine(OLD), machine(NEW, OLD)],
    ["a new address under one identity", machine(OLD, "node1"), machine(NEW, "node1")],
    ["another explicit identity", machine(OLD, "a"), machine(OLD, "b")],
    ["another machine", machine(OLD), machine(NEW, undefined, "ssh-ed25519 BBBB")],
  ] as const) {
    it(`${advised ? "refuses" : "accepts"} ${what}`, () => {
      const problem = identityProblem(recorded, now);
      assert.equal(problem && /identity: "(.*)"/.exec(problem)?.[1], advised);
    });
  }

  it("advises resource before identity, but only if the new address is an output", () => {
    const advice = (isOutput: boolean) =>
      identityProblem(machine(OLD), machine(NEW), isOutput)?.match(/(resource|identity): /g);
    assert.deepEqual(advice(true), ["resource: ", "identity: "]);
    assert.deepEqual(advice(false), ["identity: "]);
  });
});

describe("the addresses of a swarm node", () => {
  const recorded = { address: OLD, dataAddress: OLD };
  const answer = (swarm: string) => parseHostAddresses(`${NEW} 127.0.0.1 172.17.0.1\n${swarm}`);
  const node = (nodeName: string, more: Partial<SurveyedNode> = {}): SurveyedNode => ({
    nodeName,
    role: nodeName === "a" ? "manager" : "worker",
    address: NEW,
    dataAddress: NEW,
    ...more,
  });
  const leaving = (...nodes: SurveyedNode[]) =>
    changedAddressProblem(nodes)?.match(/(?<=^ +on )\w+(?=.*swarm leave)/gm);

  for (const key of ["address", "dataAddress"]) {
    it(`refuses an ${key} that the host lacks, and lists the host's addresses`, () => {
      const message =
        missingAddressProblem(node("a", { [key]: OLD, answer: answer("none") })) ?? "";
      naming(OLD, `${NEW}, 172.17.0.1`)({ message });
    });
  }

  for (const [setting, liveRestore, backend, daemon] of [
    [undefined, false, "echo iptables", "{}"],
    [undefined, false, "exit 1", "{}"],
    [undefined, false, "echo nftables", '{"features": {"swarm-nftables": true}}'],
    ["firewall-backend", false, "echo nftables+firewalld", "{}"],
    ["live-restore", true, "echo iptables", "{}"],
  ] as const) {
    it(`refuses ${setting ?? "no setting"} of an engine with ${JSON.stringify({ liveRestore, backend, daemon })}`, () => {
      const { folder, program, sh } = fakePrograms();
      writeFileSync(`${folder}/daemon.json`, daemon);
      program("pidof", "exit 1");
      program(
        "docker",
        `case "$*" in *Firewall*) ${backend} ;; *LiveRestore*) echo ${liveRestore} ;; *) echo inactive / ;; esac`,
      );
      const script = readScript(
        new URL("../../../../../components/swarm/cluster/addresses.sh", import.meta.url),
      );
      const { stdout } = sh(script, { env: { DAEMON_SETTINGS: `${folder}/daemon.json` } });
      const problem = exclusionProblem(node("a", { answer: parseHostAddresses(stdout) }));
      assert.equal(problem && /take (\S+) out/.exec(problem)?.[1], setting);
    });
  }

  for (const [what, survey, isRefused] of [
    ["a new address", { recorded, answer: answer(`${OLD} ${OLD}`) }, true],
    ["a new data address", { recorded, answer: answer(`${NEW} ${OLD}`) }, true],
    ["another address in a second stack", { answer: answer(`${OLD} ${OLD}`) }, true],
    ["a new address of a silent host", { recorded, answer: new Error("timeout") }, true],
    ["a new address of a silent engine", { recorded, answer: answer("unknown") }, true],
    ["a new host that is silent", { answer: new Error("timeout") }, false],
    ["a new address of a node that has left", { recorded, answer: answer("none") }, false],
    ["the address that the swarm uses", { recorded, answer: answer(`${NEW} ${NEW}`) }, false],
  ] as const) {
    it(`${isRefused ? "refuses" : "accepts"} ${what}`, () => {
      assert.equal(changedAddressProblem([node("a"), node("b", survey)]) !== undefined, isRefused);
    });
  }

  it("lets all nodes leave with the first manager, a worker leave alone, and no other manager leave", () => {
    const moving = { answer: answer(`${OLD} ${OLD}`) };
    assert.deepEqual(leaving(node("a", moving), node("b"), node("c")), ["a", "b", "c"]);
    assert.deepEqual(leaving(node("a"), node("b", moving), node("c")), ["b"]);
    assert.equal(leaving(node("a"), node("b", { ...moving, role: "manager" }), node("c")), null);
  });
});
