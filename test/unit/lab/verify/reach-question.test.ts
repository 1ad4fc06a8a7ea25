import assert from "node:assert/strict";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { questionOf } from "../../../../lab/verify/checks/reachProbe.ts";

const container = (name: string, Ports = {}) => ({
  Id: `${name}-id`,
  Name: `/${name}`,
  State: { Status: "running", Running: true },
  HostConfig: { NetworkMode: name },
  NetworkSettings: { Ports, Networks: { [name]: { IPAddress: "10.0.1.2" } } },
});

function sessionWith(found: ReturnType<typeof container>, info: object | Error) {
  const session = openSession("a host", async ([, kind]) => {
    if (kind === "container") return JSON.stringify([found]);
    if (kind === "network") return JSON.stringify([{ Name: "db", Driver: "overlay" }]);
    if (info instanceof Error) throw info;
    return JSON.stringify({ Swarm: info });
  });
  const listed = new Map([[found.Name.slice(1), { id: found.Id, running: true }]]);
  return { ...session, sshAddress: "198.51.100.2", containers: async () => listed as never };
}

describe("the question of a lab's check across hosts", () => {
  const ask = (info: object | Error) => {
    const db = container("db", { "5432/tcp": [{ HostIp: "0.0.0.0", HostPort: "5432" }] });
    const check = { from: { container: "web", on: "a" }, port: 5432 };
    return questionOf(check as never, { container: "db", on: "b" }, (on) =>
      sessionWith(on === "b" ? db : container("web"), info),
    );
  };

  it("tries a published port at the target's address in the swarm, and at its SSH address", async () => {
    const { hostAddresses } = await ask({ LocalNodeState: "active", NodeAddr: "192.0.2.2" });
    assert.deepEqual(hostAddresses, ["192.0.2.2", "198.51.100.2"]);
  });

  it("is not asked if the target's engine does not answer", () =>
    assert.rejects(ask(new Error("timeout")), ProbeError));
});
