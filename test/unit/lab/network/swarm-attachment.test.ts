import assert from "node:assert/strict";
import type { Container } from "../../../../lab/hosts/containers.ts";
import type { Network } from "../../../../lab/hosts/networks.ts";
import type { ObservedHost } from "../../../../lab/hosts/session.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { stoppedFaults } from "../../../../lab/network/faults/containerState.ts";
import { hasUnlistedOverlay } from "../../../../lab/network/faults/swarmAttachment.ts";

describe("a stopped container on a swarm's worker", () => {
  const MANAGER_ADDRESS = "192.0.2.1";
  const TIMED_OUT =
    "attaching to network failed, make sure your network options are correct and check manager logs: context deadline exceeded";
  const bridge = { name: "front", scope: "local" } as Network;

  /** `printed` is the output of every command but `docker info`. */
  function hostWith(name: string, self: object, printed: unknown = []): ObservedHost {
    const answer = async (command: readonly string[]) =>
      JSON.stringify(command.includes("info") ? self : printed);
    const networks = async () => new Map([[bridge.name, bridge]]);
    return { name, on: name, session: { ...openSession(name, answer), networks } };
  }
  const worker = hostWith("worker", {
    LocalNodeState: "active",
    NodeID: "w1",
    RemoteManagers: [{ Addr: `${MANAGER_ADDRESS}:2377` }],
  });
  const managerOf = (ID: string, Availability: string) =>
    hostWith("manager", { LocalNodeState: "active", ControlAvailable: true }, [
      {
        ID,
        Spec: { Role: "worker", Availability },
        Description: { Hostname: "worker" },
        Status: { State: "ready" },
      },
    ]);
  const lockedAt = (NodeAddr: string) =>
    hostWith("manager", { LocalNodeState: "locked", NodeAddr });

  async function faultsBeside(others: ObservedHost[], error: string, network = "back") {
    const container = { name: "db", addresses: { [network]: "" }, details: { error } };
    const inventory = { hosts: [worker, ...others] };
    const faults = await stoppedFaults(inventory, worker, container as unknown as Container);
    return faults.map(({ id, fix }) => `${id} ${fix?.split(":")[0]}`);
  }

  const STOPPED = "container-stopped on worker";
  const DRAINED = ["swarm-availability on manager", STOPPED];
  const GUESSED = [`swarm-availability on ${MANAGER_ADDRESS}`, STOPPED];
  const CASES: [title: string, others: ObservedHost[], error: string, expected: string[]][] = [
    ["a drain", [managerOf("w1", "drain")], TIMED_OUT, DRAINED],
    ["a drain, before any failed start", [managerOf("w1", "drain")], "", DRAINED],
    ["a paused node", [managerOf("w1", "pause")], TIMED_OUT, DRAINED],
    ["an active node", [managerOf("w1", "active")], TIMED_OUT, [STOPPED]],
    ["a drain in another swarm", [managerOf("other", "drain")], "", [STOPPED]],
    ["a timeout, and no manager to ask", [], TIMED_OUT, GUESSED],
    [
      "the start after a timeout, and no manager to ask",
      [],
      `network ${"a".repeat(25)} not found`,
      GUESSED,
    ],
    ["another error, and no manager to ask", [], "port is already allocated", [STOPPED]],
    ["a locked manager", [lockedAt(MANAGER_ADDRESS)], "", ["swarm-locked on manager"]],
    ["a locked manager of another swarm", [lockedAt("192.0.2.9")], "", [STOPPED]],
    [
      "a locked manager beside a quorum",
      [lockedAt(MANAGER_ADDRESS), managerOf("w1", "active")],
      "",
      [STOPPED],
    ],
  ];
  for (const [title, others, error, expected] of CASES)
    it(`with ${title}, has the faults ${expected.join(", ")}`, async () =>
      assert.deepEqual(await faultsBeside(others, error), expected));

  it("is advised to unlock the managers if no manager has taken its request", async () => {
    const faults = await faultsBeside(
      [],
      "Could not attach to network x: context deadline exceeded",
    );
    assert.match(faults[0] ?? "", /^swarm-managers .*docker swarm unlock$/);
  });

  it("has an unlisted overlay, unlike a container with a removed network outside a swarm", async () => {
    const container = { addresses: { back: "" } } as unknown as Container;
    const alone = hostWith("alone", { LocalNodeState: "inactive" });
    assert.equal(await hasUnlistedOverlay(worker, container), true);
    assert.equal(await hasUnlistedOverlay(alone, container), false);
  });

  it("is only stopped during a drain if it is on no overlay", async () =>
    assert.deepEqual(await faultsBeside([managerOf("w1", "drain")], "", bridge.name), [STOPPED]));
});
