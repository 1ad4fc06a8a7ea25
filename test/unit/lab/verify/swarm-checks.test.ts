import assert from "node:assert/strict";
import { type Container, containersByName } from "../../../../lab/hosts/containers.ts";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import type { HostSession } from "../../../../lab/hosts/session.ts";
import { nodesOfAny, swarmReplicas } from "../../../../lab/hosts/swarm.ts";
import type { ProbeResult } from "../../../../lab/verify/checks/from.ts";
import namesake from "../../../../lab/verify/checks/kinds/namesake.ts";
import swarmNetwork from "../../../../lab/verify/checks/kinds/swarmNetwork.ts";
import swarmNodes from "../../../../lab/verify/checks/kinds/swarmNodes.ts";
import swarmService from "../../../../lab/verify/checks/kinds/swarmService.ts";

describe("the containers of a swarm service", () => {
  const container = (name: string, running: boolean, service?: string) =>
    ({
      name,
      running,
      labels: service ? { "com.docker.swarm.service.name": service } : {},
    }) as unknown as Container;

  it("are found by the service's name, preferring a running container", () => {
    const found = containersByName([
      container("web.1.a", false, "web"),
      container("web.1.b", true, "web"),
      container("other", true),
    ]);
    assert.equal(found.get("web")?.name, "web.1.b");
    assert.deepEqual([...found.keys()].sort(), ["other", "web", "web.1.a"]);
  });
});

describe("the checks of Swarm mode", () => {
  const common = { id: "11.1-x", row: "11.1", lab: "swarm", title: "it does" };
  const inspected = (
    name: string,
    role: string,
    change: {
      readonly state?: string;
      readonly availability?: string;
      readonly labels?: object;
    } = {},
  ) => ({
    ID: `id-${name}`,
    Spec: {
      Labels: { "dockernet.host": name, ...change.labels },
      Role: role,
      Availability: change.availability ?? "active",
    },
    Description: { Hostname: "other" },
    Status: { State: change.state ?? "ready" },
    ...(role === "manager" && { ManagerStatus: { Reachability: "reachable" } }),
  });
  const SSD = { disk: "ssd" };
  const BOTH = [inspected("a", "manager"), inspected("b", "worker", { labels: SSD })];
  /**
   * Returns a fake session on a swarm manager that lists `nodes`, or fails with `nodes` as the
   * error if that is a string. The service exists only if `tasks` is given.
   */
  const session = (nodes: readonly object[] | string, tasks?: readonly object[]) => {
    const text = typeof nodes === "string" ? nodes : JSON.stringify(nodes);
    return (): HostSession =>
      ({
        run: async ([, kind, verb]: readonly string[]) => {
          if (typeof nodes === "string") throw { stderr: text };
          if (kind === "node") return verb === "ls" ? "n1 n2" : text;
          if (!tasks) throw { stdout: "[]", stderr: "Error: no such service: web" };
          if (kind === "inspect") return JSON.stringify(tasks);
          return verb === "inspect" ? '[{"Spec":{"Mode":{}}}]' : "t1 t2 t3";
        },
      }) as unknown as HostSession;
  };
  /**
   * Asserts a probe's result. `expected` is `passed` or `FAILED` followed by the result's text, in
   * which `|` is a wildcard for any text.
   */
  const ends = async (probe: Promise<ProbeResult>, expected: string): Promise<void> => {
    const { passed, actual } = await probe.catch((error): ProbeResult => {
      if (error instanceof ProbeError) return { passed: false, actual: error.message };
      throw error;
    });
    const pattern = expected.replace(/[().]/g, "\\$&").replaceAll("|", ".*");
    assert.match(`${passed ? "passed" : "FAILED"} ${actual}`, new RegExp(`^${pattern}$`));
  };

  const nodesCheck = {
    ...common,
    kind: "swarmNodes" as const,
    on: "a",
    expect: { a: "manager", b: "worker" } as const,
    labels: { b: { disk: "ssd" } },
  };
  for (const [what, nodes, expected] of [
    ["passes if all nodes match the settings", BOTH, "passed 2|managers: a"],
    [
      "fails if a node is down",
      [BOTH[0] ?? {}, inspected("b", "worker", { state: "down", labels: SSD })],
      "FAILED b|down",
    ],
    [
      "fails if a node was drained",
      [BOTH[0] ?? {}, inspected("b", "worker", { availability: "drain", labels: SSD })],
      "FAILED b|drain",
    ],
    [
      "fails if a worker was promoted to manager",
      [BOTH[0] ?? {}, inspected("b", "manager", { labels: SSD })],
      "FAILED b|manager",
    ],
    [
      "fails if a node's label was removed",
      [BOTH[0] ?? {}, inspected("b", "worker")],
      "FAILED b|disk=ssd",
    ],
    ["fails if a node has left the swarm", [BOTH[0] ?? {}], "FAILED b|not a node"],
    [
      "fails if a node is listed twice after it rejoined",
      [...BOTH, inspected("b", "worker", { state: "down" })],
      "FAILED b|ready|down",
    ],
    [
      "fails if the swarm has an unexpected node",
      [...BOTH, inspected("c", "worker")],
      "FAILED c|node|",
    ],
    [
      "fails if the engine is not a swarm manager",
      "Error: This node is not a swarm manager.",
      "FAILED |the engine is not a swarm manager|",
    ],
    [
      "fails if the swarm has no quorum",
      "The swarm does not have a leader.",
      "FAILED |quorum|1 of 1|(a)|",
    ],
  ] as const) {
    it(`swarmNodes ${what}`, async () => {
      await ends(swarmNodes.probe(nodesCheck, session(nodes)), expected);
    });
  }

  const task = (on: string, State = "running", Err = "") => ({
    NodeID: `id-${on}`,
    DesiredState: "running",
    Status: { State, Err, Message: State },
  });
  const serviceCheck = {
    ...common,
    kind: "swarmService" as const,
    on: "a",
    service: "web",
    expect: ["a", "b"],
  };
  // Each case has a title, the service's tasks and the expected result of the check.
  for (const [what, tasks, expected] of [
    ["passes with one task on each host", [task("b"), task("a")], "passed 2 of 2 run, on a, b"],
    ["fails if a task is missing", [task("a")], "FAILED 1 of 2 run, on a"],
    ["fails if both tasks run on one host", [task("a"), task("a")], "FAILED 2 of 2 run, on a, a"],
    [
      "fails if there is an extra task",
      [task("a"), task("b"), task("b")],
      "FAILED 3 of 2 run, on a, b, b",
    ],
    [
      "fails with the reason if a task is pending",
      [task("a"), task("", "pending", "no suitable node")],
      "FAILED 1 of 2 run, on a; pending|no suitable node|",
    ],
    [
      "fails if a task is still starting",
      [task("a"), task("b", "starting")],
      "FAILED 1 of 2 run, on a; starting on b (starting)",
    ],
    [
      "fails with the previous task's error while its replacement is starting",
      [
        task("a"),
        { ...task("b", "ready"), DesiredState: "ready", CreatedAt: "3" },
        { ...task("b", "rejected", "No such image"), DesiredState: "shutdown", CreatedAt: "2" },
        { ...task("b", "failed", "exit (1)"), DesiredState: "shutdown", CreatedAt: "1" },
      ],
      "FAILED 1 of 2 run, on a; ready on b |No such image|",
    ],
    [
      "fails with the newest error of the slot that has no running task",
      [
        { ...task("a"), Slot: 1 },
        { ...task("b", "failed", "disk full"), Slot: 2, DesiredState: "shutdown", CreatedAt: "2" },
        { ...task("b", "failed", "exit (1)"), Slot: 2, DesiredState: "shutdown", CreatedAt: "1" },
        { ...task("a", "failed", "exit (1)"), Slot: 1, DesiredState: "shutdown", CreatedAt: "1" },
      ],
      "FAILED 1 of 2 run, on a; failed on b (disk full)",
    ],
    ["fails if the service does not exist", undefined, "FAILED |no service web"],
  ] as const) {
    it(`swarmService ${what}`, () =>
      ends(swarmService.probe(serviceCheck, session(BOTH, tasks)), expected));
  }

  it("swarmService ignores a task that was just deleted, but throws on other errors", async () => {
    const probe = (failing: string, stderr: string) => {
      const stdout = JSON.stringify([task("a"), task("b")]);
      const manager = session(BOTH, [])();
      const run = (command: readonly string[]) =>
        command[1] === failing ? Promise.reject({ stdout, stderr }) : manager.run(command);
      return swarmService.probe(serviceCheck, () => ({ ...manager, run }));
    };
    assert.equal(
      (await probe("inspect", "Error response from daemon: task t1 not found")).passed,
      true,
    );
    for (const verb of ["service", "inspect"])
      await assert.rejects(probe(verb, "Error: deadline exceeded"), ProbeError);
  });

  it("swarmReplicas returns undefined for a missing service, and throws on an error", async () => {
    const run = async () => JSON.stringify([{ Spec: { Mode: { Replicated: { Replicas: 0 } } } }]);
    assert.equal(await swarmReplicas({ ...session(BOTH)(), run }, "web"), 0);
    assert.equal(await swarmReplicas(session(BOTH, undefined)(), "web"), undefined);
    await assert.rejects(swarmReplicas(session("Error: deadline exceeded")(), "web"), ProbeError);
  });

  const networkCheck = {
    ...common,
    kind: "swarmNetwork" as const,
    on: "a",
    network: "demo",
    expect: { subnet: "10.10.0.0/24", attachable: true },
  };
  for (const [what, found, expected] of [
    ["passes for the expected network", {}, "passed scope swarm, attachable, subnet 10.10.0.0/24"],
    [
      "fails if the network's scope is local",
      { Scope: "local" },
      "FAILED scope local, attachable, subnet 10.10.0.0/24",
    ],
    [
      "fails if the network is not attachable",
      { Attachable: false },
      "FAILED scope swarm, for tasks only, subnet 10.10.0.0/24",
    ],
    [
      "fails if the network lacks the expected subnet",
      { IPAM: { Config: null } },
      "FAILED scope swarm, attachable, subnet none",
    ],
    ["fails if the network does not exist", undefined, "FAILED |no network demo"],
    [
      "blames the engine for a missing network if the engine is not a manager",
      null,
      "FAILED |the engine is not a swarm manager|",
    ],
  ] as const) {
    it(`swarmNetwork ${what}`, async () => {
      const network = {
        Id: "id",
        Name: "net",
        Driver: "overlay",
        Labels: null,
        Options: null,
        Scope: "swarm",
        Attachable: true,
        IPAM: { Config: [{ Subnet: "10.10.0.0/24" }] },
        ...found,
      };
      const listNodes = async () =>
        found === null ? Promise.reject({ stderr: "This node is not a swarm manager." }) : "";
      const missing = {
        stdout: "[]",
        stderr: "Error response from daemon: network demo not found",
      };
      const inspect = async () => (found ? JSON.stringify([network]) : Promise.reject(missing));
      const run = ([, kind]: readonly string[]) => (kind === "node" ? listNodes() : inspect());
      const there = { run } as unknown as HostSession;
      await ends(
        swarmNetwork.probe(networkCheck, () => there),
        expected,
      );
    });
  }

  const namesakeCheck = {
    ...common,
    kind: "namesake" as const,
    on: "b",
    network: "demo",
    container: "test12",
    holder: "a",
    like: "test13",
  };
  for (const [what, said, expected] of [
    [
      "passes if the name resolves to both addresses",
      "let in 10.10.0.2 10.10.0.9",
      "passed let in: test12 is 10.10.0.2 and 10.10.0.9",
    ],
    [
      "fails if the name resolves to only one address",
      "let in 10.10.0.9",
      "FAILED let in: test12 is 10.10.0.9",
    ],
    [
      "fails if Docker refuses the second container",
      "docker: endpoint with name test12 already exists",
      "FAILED not let in: docker: endpoint with name test12 already exists",
    ],
    ["fails if the probe prints nothing", undefined, "FAILED not let in: no answer"],
  ] as const) {
    it(`namesake (two containers with one name) ${what}`, async () => {
      const there = (name: string) =>
        ({
          containers: async () =>
            new Map([[name, { name, running: true, addresses: { demo: "10.10.0.2" } }]]),
          runOrUndefined: async () => said,
        }) as unknown as HostSession;
      const sessions = (on: string | undefined) => there(on === "a" ? "test12" : "test13");
      await ends(namesake.probe(namesakeCheck, sessions), expected);
    });
  }
});

describe("listing a swarm's nodes through any of its managers", () => {
  const managers = ["a", "b", "c"];
  const says =
    (text: string) =>
    (name: string | undefined): HostSession =>
      ({
        run: () => Promise.reject({ stderr: name === "b" ? text : "ssh: No route to host" }),
      }) as unknown as HostSession;

  it("throws a no-quorum error that names the managers that still respond", async () => {
    await assert.rejects(
      nodesOfAny(says("The swarm does not have a leader"), managers),
      (error: Error) => {
        assert.match(error.message, /no quorum: 1 of 3 .*\(b\), 2 /);
        return error instanceof ProbeError;
      },
    );
    await assert.rejects(
      nodesOfAny(says("ssh: connection refused"), managers),
      /^Error: the manager does not answer/,
    );
  });
});
