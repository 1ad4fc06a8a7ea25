import assert from "node:assert/strict";
import { problem } from "../../../../components/internal/util/finding.ts";
import { needsRootRows } from "../../../../lab/commands/explain/diagnosis.ts";
import {
  explanation,
  explanationJson,
  mergeExplanations,
} from "../../../../lab/commands/explain/format.ts";
import { LabError } from "../../../../lab/hosts/errors.ts";
import { vethPeerNamespaces } from "../../../../lab/hosts/interfaces.ts";
import { listeners } from "../../../../lab/hosts/listeners.ts";
import { observe } from "../../../../lab/hosts/observe.ts";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import { routesOf, routeTo } from "../../../../lab/hosts/routes.ts";
import { openSession, type Runner } from "../../../../lab/hosts/sessions.ts";
import { pingProbe } from "../../../../lab/network/diagnosis/probes.ts";
import { damagedMembers } from "../../../../lab/operate/repair/members.ts";
import { containerFaults } from "../../../../lab/verify/findings/container.ts";
import { expectedContainerOf, expectedVethEnds } from "../../../../lab/verify/findings/expected.ts";
import { memberFaults } from "../../../../lab/verify/findings/host.ts";
import { namespaceFaults } from "../../../../lab/verify/findings/namespace.ts";
import { networkFaults } from "../../../../lab/verify/findings/network.ts";
import { listenerFaults } from "../../../../lab/verify/findings/packet.ts";
import { inspectExitCode } from "../../../../lab/verify/inspect/inspect.ts";
import type { Topology } from "../../../../stacks/topology/topology.ts";

describe("the expected configuration of an object, according to the topology", () => {
  const node = (id: string, kind: Topology["nodes"][number]["kind"], name: string) => ({
    id,
    kind,
    name,
    lab: "one",
    in: "host:",
    facts: {},
  });
  const topology: Topology = {
    nodes: [
      { id: "host:", kind: "host", name: "this host", facts: {} },
      node("container:a", "container", "a"),
      node("container:b", "container", "b"),
      node("network:n", "network", "n"),
      node("network:host", "network", "host"),
      node("port:127.0.0.1:80", "port", "127.0.0.1:80"),
      node("namespace:x", "namespace", "x"),
      node("namespace:y", "namespace", "y"),
    ],
    links: [
      { kind: "veth", from: "container:a", to: "network:n", facts: { fromInterface: "eth0" } },
      { kind: "link", from: "container:a", to: "container:b", facts: { alias: "db" } },
      {
        kind: "publish",
        from: "port:127.0.0.1:80",
        to: "container:a",
        facts: { port: "8080/tcp" },
      },
      { kind: "attached", from: "container:b", to: "network:host", facts: {} },
      { kind: "shares", from: "container:b", to: "host:", facts: {} },
      {
        kind: "veth",
        from: "namespace:x",
        to: "namespace:y",
        facts: {
          fromInterface: "v1",
          fromAddress: "10.0.0.1/24",
          toInterface: "v2",
          toAddress: "10.0.0.2/24",
        },
      },
    ],
  };

  it("lists a container's networks, interfaces, published ports and links", () => {
    assert.deepEqual(expectedContainerOf(topology, "a", undefined), {
      networks: ["n"],
      published: ["127.0.0.1:80->8080/tcp"],
      interfaces: ["lo", "eth0"],
      isPracticeNode: false,
      isOneOff: false,
      anyPorts: [],
      links: ["db"],
    });
    assert.equal(expectedContainerOf(topology, "b", undefined)?.interfaces, undefined);
    assert.deepEqual(expectedContainerOf(topology, "b", undefined)?.networks, ["host"]);
    assert.equal(expectedContainerOf(topology, "a", "docker-node1"), undefined);
  });

  it("lists a namespace's veth ends, also if the namespace is the link's target", () => {
    assert.deepEqual(expectedVethEnds(topology, "y", undefined), [
      { interface: "v2", address: "10.0.0.2/24", other: { namespace: "x", interface: "v1" } },
    ]);
    assert.equal(expectedVethEnds(topology, "z", undefined), undefined);
  });
});

describe("explaining an object on a host whose commands fail", () => {
  const nodes: Topology["nodes"] = [];
  const outputs = { urls: {}, hosts: {}, checks: [], topology: { nodes, links: [] } };
  const looks = [containerFaults, networkFaults, namespaceFaults];
  /**
   * Returns the explanations of a container, a network and a namespace on a host where every
   * program fails except `programs`.
   */
  const said = async (...programs: string[]) => {
    const session = openSession("node", async ([program = "", verb]) => {
      if (programs.includes(program) && verb !== "container") return "";
      throw new Error(`${program} failed`);
    });
    const host = { name: "node", on: "node", session };
    const context = {
      environment: "mine",
      outputs,
      here: host,
      hosts: [host],
      slowness: 1,
      sshTo: () => undefined,
    };
    return Promise.all(
      looks.map(async (faults) => explanation(await faults(context, host, "x"), "")),
    );
  };

  it("gives exit code 2 (cannot inspect) instead of 1 (object is missing)", async () => {
    assert.deepEqual(
      (await said()).map(({ code }) => code),
      [2, 2, 2],
    );
    assert.deepEqual(
      (await said("true")).map(({ code }) => code),
      [2, 2, 2],
    );
    // Looking up a namespace needs only `ip` and no Docker engine, so its exit code is 1.
    assert.deepEqual(
      (await said("true", "ip")).map(({ code }) => code),
      [2, 2, 1],
    );
    assert.deepEqual(
      (await said("true", "ip", "docker")).map(({ code }) => code),
      [1, 1, 1],
    );
  });
  it("throws a ProbeError from every query instead of returning an empty result", async () => {
    const seen = observe(openSession("node", () => Promise.reject(new Error("no answer"))));
    const { containers, networks, interfaces, namespaces, firewall } = seen;
    const inside = [() => seen.inside("x"), () => seen.inside({ name: "x", pid: 1 } as never)];
    const parts = [
      containers,
      networks,
      interfaces,
      namespaces,
      firewall,
      () => seen.overlay({ id: "a" } as never),
    ];
    for (const part of [...parts, ...inside]) await assert.rejects(part(), ProbeError);
  });
  it("throws a ProbeError when reading routes, peer namespaces or listeners", async () => {
    const session = openSession("node", () => Promise.reject(new Error("no answer")));
    await assert.rejects(routesOf(session), ProbeError);
    await assert.rejects(routeTo(session, "10.1.0.2"), ProbeError);
    await assert.rejects(vethPeerNamespaces(session, []), ProbeError);
    await assert.rejects(listeners(session, 80), ProbeError);
  });
  it("returns no route instead of throwing if the network is unreachable", async () => {
    const session = openSession("node", () =>
      Promise.reject({ stderr: "RTNETLINK answers: Network is unreachable\n" }),
    );
    assert.equal(await routeTo(session, "10.1.0.2"), undefined);
  });
  it("reports a container's listener, and throws if its processes cannot be read", async () => {
    const faults = (pid: number, answered: RegExp) => {
      const runner: Runner = async (command) => {
        assert.match(command.join(" "), answered);
        return command.includes("top")
          ? "PID\n71\n72"
          : 'LISTEN 0 1 *:80 *:* users:(("nc",pid=71,fd=3))';
      };
      const session = {
        ...openSession("node", runner),
        containers: async () => new Map([["web", { pid } as never]]),
      };
      return listenerFaults({ name: "node", on: "node", session }, "web", 80);
    };
    assert.deepEqual(
      (await faults(71, /top|71/)).map(({ id }) => id),
      ["port-listener"],
    );
    await assert.rejects(faults(71, /top/), ProbeError);
    await assert.rejects(faults(71, /71/), ProbeError);
    assert.deepEqual(await faults(0, /^$/), []);
  });
  it("makes ProbeError a LabError, so that commands print it without a stack trace", () =>
    assert.ok(new ProbeError("") instanceof LabError));
  it("includes the faults, their fixes, the exit code and the text in the JSON output", () => {
    const told = explanation(
      [problem("interface-down", "lo is down", "ip link set lo up")],
      "test1 is a namespace",
    );
    assert.deepEqual(JSON.parse(explanationJson(told)), {
      faults: [{ id: "interface-down", title: "lo is down", fix: "ip link set lo up" }],
      code: 1,
      text: "test1 is a namespace",
    });
  });

  it("uses the highest exit code when several explanations are combined", () => {
    const of = (code: 0 | 1 | 2) => ({ text: "", faults: [], code });
    assert.equal(mergeExplanations([of(0), of(2), of(1)]).code, 2);
    assert.equal(mergeExplanations([]).code, 0);
  });
  it("makes lab inspect exit 2 for an unreadable host, 1 for missing or extra objects", () => {
    const found = (more: object) => ({
      seen: true,
      missing: [],
      unexpected: [],
      undeclared: [],
      ...more,
    });
    const one = [{ kind: "container", name: "x" }];
    const codes = [{}, { missing: one }, { unexpected: one }, { seen: false }].map((more) =>
      inspectExitCode(
        [found({ missing: one }), found(more)].slice(Object.keys(more).length === 0 ? 1 : 0),
      ),
    );
    assert.deepEqual(codes, [0, 1, 1, 2]);
  });
});

describe("an etcd member that is not running", () => {
  const names = ["a", "b", "c"];
  const client = (name: string) => `http://${name}:2379`;
  const nodes = names.map((name) => ({
    id: `member:dockernet-mine-${name}@${name}`,
    kind: "member" as const,
    name: `dockernet-mine-${name}`,
    lab: "overlay",
    in: `host:${name}`,
    facts: { client: client(name) },
  }));
  const outputs = { urls: {}, hosts: {}, checks: [], topology: { nodes, links: [] } };
  /**
   * Returns the suggested fixes for the stopped member a. `answering` names the members that
   * respond, `data` is the output of the `room` script on a's host, and `works` names the programs
   * and functions that succeed on that host.
   */
  const fix = async (
    answering: readonly string[],
    data: string,
    works = ["arguments", "systemctl"],
  ) => {
    const session = openSession("a", async (command) => {
      if (
        command[0] === "true" ||
        works.some((name) => command.some((word) => word.split("\n").at(-1) === name))
      )
        return "";
      if (command.some((word) => word.endsWith("\nroom"))) return data;
      if (
        answering.some((name) => command.some((word) => word.includes(`${client(name)}/version`)))
      )
        return '{"etcdserver":"3.4.23"}';
      throw new Error("no answer");
    });
    const host = { name: "a", on: "a", session };
    const context = {
      environment: "mine",
      outputs,
      here: host,
      hosts: [host],
      slowness: 1,
      sshTo: () => undefined,
    };
    return (await memberFaults(context, host)).map((fault) => fault.fix);
  };

  it("is announced to join anew only if its data is corrupt and a quorum remains", async () => {
    const healthy = "standing quorum";
    const planned = async (...answers: (string | undefined)[]) => {
      const members = answers.map((said, index) => {
        const session = openSession("a", async (command) => {
          const isRoom = command.some((word) => word.endsWith("\nroom"));
          if (command[0] === "true") return "";
          if (said === undefined || isRoom === (said === healthy)) throw new Error("no answer");
          return said;
        });
        return { name: names[index] ?? "", on: "a", client: "", peer: "", session };
      });
      return damagedMembers(members);
    };
    const corrupt = "data whole\nproblem etcd-replace crc mismatch";
    assert.deepEqual(await planned(healthy, healthy, corrupt), ["c"]);
    const unproven = ["foreign 0 /wal", "read-only", "incomplete", "unreadable", "unknown"].map(
      (condition) => `data ${condition}\nproblem etcd-replace corrupt`,
    );
    for (const said of [undefined, "data whole", `problem etcd-free\n${corrupt}`, ...unproven]) {
      assert.deepEqual(await planned(healthy, healthy, said), []);
    }
    assert.deepEqual(await planned(undefined, undefined, corrupt), []);
  });
  it("gets a fix that starts it again if its data is intact", async () => {
    assert.deepEqual(await fix(["b", "c"], ""), [
      "on a: systemctl start dockernet-etcd-dockernet-mine-a",
    ]);
    assert.deepEqual(await fix(["b", "c"], "", ["arguments"]), ["npx pulumi up -s mine --refresh"]);
  });
  it("gets no systemctl fix if its host could not list the running processes", async () => {
    assert.deepEqual(
      (await fix(["b", "c"], "", ["systemctl"])).filter((each) => each?.includes("systemctl")),
      [],
    );
  });
  it("gets lab recover as the fix for lost data, or lab restore without a quorum", async () => {
    assert.deepEqual(await fix(["b", "c"], "data gone"), ["npx lab recover mine"]);
    assert.deepEqual(await fix(["c"], "data gone"), [
      "npx lab recover mine --from c, or from a backup: npx lab restore mine",
    ]);
    assert.deepEqual(await fix([], "data gone"), ["npx lab restore mine"]);
  });
});

describe("probing as a user who is not root", () => {
  const { getuid } = process;
  before(() => {
    process.getuid = () => 1000;
  });
  after(() => {
    process.getuid = getuid;
  });
  const hostOf = (runner: Runner, local = true) => ({
    name: "this host",
    on: undefined,
    session: openSession("", runner, { local }),
  });
  const namespaces = (list: string) => {
    const here = hostOf(async (command) => (command.includes("netns") ? list : assert.fail()));
    return { here, hosts: [here] };
  };

  it("lists the local probes that need root, but none for SSH hosts, which use root", async () => {
    assert.deepEqual(await needsRootRows(namespaces("")), [
      ["not probed", "the firewall's rules: needs root"],
    ]);
    const both = [["not probed", "the firewall's rules and the network namespaces: needs root"]];
    assert.deepEqual(await needsRootRows(namespaces("test1 (id: 0)\ntest2")), both);
    assert.deepEqual(
      await needsRootRows({ ...namespaces(""), hosts: [hostOf(() => assert.fail(), false)] }),
      [],
    );
  });

  it("throws instead of reporting silence if nsenter is denied and no ping is sent", async () => {
    const ping = async (stderr: string) => {
      const host = hostOf(() => Promise.reject({ stderr }));
      return (await pingProbe("10.1.0.2").send({ host, enter: [], containers: [] } as never, 1))
        .result;
    };
    assert.equal(
      await ping("PING 10.1.0.2 (10.1.0.2) 56(84) bytes of data.\n100% packet loss\n"),
      "silence",
    );
    assert.equal(await ping("ping: connect: Network is unreachable\n"), "silence");
    const denied = "nsenter: cannot open /proc/1/ns/net: Permission denied";
    await assert.rejects(ping(`${denied}\n`), ProbeError);
  });
});
