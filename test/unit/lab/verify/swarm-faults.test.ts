import assert from "node:assert/strict";
import type { HostSession } from "../../../../lab/hosts/session.ts";
import type { EnvironmentContext } from "../../../../lab/verify/findings/context.ts";
import { serviceFaults, swarmNodeFaults } from "../../../../lab/verify/findings/swarm.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";

describe("the diagnosis of a swarm", () => {
  const check: Check = {
    id: "11.1-nodes",
    row: "11.1",
    lab: "swarm",
    title: "it does",
    kind: "swarmNodes",
    on: "a",
    expect: { a: "manager", b: "worker" },
    labels: { b: { disk: "ssd" } },
  };
  const node = (name: string, change: object = {}, state = "ready") => ({
    ID: `id-${name}`,
    Spec: {
      Labels: { "dockernet.host": name, disk: "ssd" },
      Role: "worker",
      Availability: "active",
      ...change,
    },
    Description: { Hostname: name },
    Status: { State: state },
  });
  const manager = node("a", { Role: "manager" });
  /**
   * Returns a fake environment whose swarm manager lists `nodes` and `tasks`. `self` is the swarm
   * status that `docker info` reports on a node.
   */
  const contextOf = (
    nodes: readonly object[],
    self: object = {},
    tasks: readonly object[] = [],
  ): EnvironmentContext => {
    const session = {
      run: async ([, verb, action]: readonly string[]) => {
        if (verb === "node") return action === "ls" ? "n1 n2" : JSON.stringify(nodes);
        if (verb !== "service") return JSON.stringify(verb === "info" ? self : tasks);
        return action === "inspect"
          ? JSON.stringify([{ Spec: { Mode: { Replicated: { Replicas: 2 } } } }])
          : "t1";
      },
    } as unknown as HostSession;
    const hosts = ["a", "b"].map((on) => ({ name: on, on, session }));
    const [here] = hosts;
    return {
      environment: "s",
      outputs: { checks: [check], hosts: {} },
      hosts,
      here,
    } as unknown as EnvironmentContext;
  };
  const faults = async (...of: Parameters<typeof contextOf>) =>
    (await swarmNodeFaults(contextOf(...of), ["a", "b"])).map(({ id }) => id);

  it("reports nothing if all nodes match the settings", async () => {
    assert.deepEqual(await faults([manager, node("b")]), []);
  });

  it("asks the engine of a down node whether it left, failed or is only unreachable", async () => {
    const down = [manager, node("b", {}, "down")];
    assert.deepEqual(await faults(down, { LocalNodeState: "inactive" }), ["swarm-left"]);
    assert.deepEqual(
      await faults(down, { LocalNodeState: "error", Error: "walpb: crc mismatch" }),
      ["swarm-error"],
    );
    assert.deepEqual(await faults(down, { LocalNodeState: "locked" }), ["swarm-locked"]);
    assert.deepEqual(await faults(down, { LocalNodeState: "active" }), ["swarm-silent"]);
  });

  it("reports manual changes to a node's availability, role and labels", async () => {
    const change = { Role: "manager", Availability: "drain", Labels: { "dockernet.host": "b" } };
    assert.deepEqual(await faults([manager, node("b", change)]), [
      "swarm-availability",
      "swarm-role",
      "swarm-label",
    ]);
  });

  it("reports a missing image separately from other reasons for a rejected task", async () => {
    const task = (Err: string) => ({
      NodeID: "id-b",
      DesiredState: "running",
      Status: { State: "rejected", Err },
    });
    const told = async (problem: string) => {
      const context = contextOf([manager, node("b")], {}, [task(problem)]);
      return (await serviceFaults(context, context.here, "web", 2)).map(({ id }) => id);
    };
    assert.deepEqual(await told("No such image: sha256:0"), ["service-image"]);
    assert.deepEqual(await told("no space left on device"), ["service-task"]);
  });
});
