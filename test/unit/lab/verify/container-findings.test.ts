import assert from "node:assert/strict";
import { readContainers } from "../../../../lab/hosts/containers.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { containerFaults } from "../../../../lab/verify/findings/container.ts";
import { checksOf } from "../../../../stacks/checks/schema.ts";

describe("the faults of a container whose name is also used on another host", () => {
  const inspected = {
    Id: "1",
    Name: "/web",
    State: { Running: true, Paused: false, Pid: 1, ExitCode: 0 },
    Config: { Hostname: "web", Env: [], Labels: {} },
    HostConfig: { NetworkMode: "none" },
    NetworkSettings: { SandboxKey: "", Networks: {} },
  };
  const web = readContainers(JSON.stringify([inspected]))[0] ?? assert.fail();
  const onNode1 = { container: "web", on: "node1" };
  const checks = checksOf("counter", [
    {
      id: "env",
      title: "",
      kind: "environment",
      ...onNode1,
      variable: "REDIS_HOST",
      expect: "redis",
    },
    {
      id: "dns",
      title: "",
      kind: "dns",
      from: { container: "client", on: "node1" },
      name: "www",
      expect: onNode1,
    },
  ]);

  /** Returns the ids of the faults that the checks reveal in the container `web` of a host. */
  async function faultIdsOn(name: string) {
    const session = {
      ...openSession(name, async () => ""),
      containers: async () => new Map([["web", web]]),
    };
    const host = { name, on: name, session };
    const outputs = { urls: {}, hosts: {}, checks, topology: { nodes: [], links: [] } };
    const context = {
      environment: "mine",
      outputs,
      here: host,
      hosts: [host],
      slowness: 1,
      sshTo: () => undefined,
    };
    const faults = await containerFaults(context, host, "web");
    return faults.map(({ id }) => id).filter((id) => id.startsWith("container-"));
  }

  it("include a missing alias and variable on the host that the checks name", async () => {
    assert.deepEqual(await faultIdsOn("node1"), ["container-name", "container-environment"]);
  });

  it("include neither fault on the other host", async () => {
    assert.deepEqual(await faultIdsOn("node2"), []);
  });
});
