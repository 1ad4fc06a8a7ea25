import assert from "node:assert/strict";
import { shellScript } from "../../../../components/internal/shell/facts.ts";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { naming } from "../../../support/assertions.ts";
import { fakePrograms } from "../../fakes.ts";

const RESERVATION = new URL(
  "../../../../components/network/scripts/reservation.sh",
  import.meta.url,
);
/** The baseline output of the fake `docker` and `ip`, to which the tests add conflicts. */
const ENGINE = [
  "172.17.0.0/16 docker0 / bridge",
  "10.1.0.0/24 br-0123456789ab / theirs",
  "10.2.0.0/24 br-ba9876543210 dockernet/mine ours",
];
const ROUTES = [
  "default via 192.168.5.1 dev eth0 ",
  "192.168.5.0/24 dev eth0 proto kernel scope link src 192.168.5.2 ",
  "172.17.0.0/16 dev docker0 proto kernel scope link src 172.17.0.1 linkdown ",
  "10.1.0.0/24 dev br-0123456789ab proto kernel scope link src 10.1.0.1 ",
  "10.2.0.0/24 dev br-ba9876543210 proto kernel scope link src 10.2.0.1 ",
  "local 127.0.0.0/8 dev lo table local proto kernel scope host src 127.0.0.1 ",
  "local 10.2.0.1 dev br-ba9876543210 table local proto kernel scope host src 10.2.0.1 ",
  "broadcast 10.2.0.255 dev br-ba9876543210 table local proto kernel scope link src 10.2.0.1 ",
];
const RULES = [
  "0:\tfrom all lookup local",
  "32766:\tfrom all lookup main",
  "32767:\tfrom all lookup default",
];

describe("the address conflict check (reservation.sh)", () => {
  const { program, sh } = fakePrograms();
  const print = (lines: readonly string[]) => `cat <<'END'\n${lines.join("\n")}\nEND`;

  const run = (variables: Record<string, string>) => {
    const part = {
      script: RESERVATION,
      variables: { OWNER: "dockernet/mine", ...variables },
      call: "obstacles",
    };
    const { status, stdout, stderr } = sh(shellScript([part]));
    assert.equal(status, 0, stderr);
    return stdout.split("\n").slice(0, -1);
  };
  const obstacles = (
    subnets: string,
    {
      routes = [],
      rules = [],
      interfaces = "",
    }: { routes?: readonly string[]; rules?: readonly string[]; interfaces?: string } = {},
    engine = `case $2 in ls) echo id ;; inspect) ${print(ENGINE)}\n;; esac`,
  ) => {
    program("docker", engine);
    program(
      "ip",
      `case $* in *rule*) ${print([...RULES, ...rules])}\n;; *) ${print([...ROUTES, ...routes])}\n;; esac`,
    );
    return run({ INTERFACES: interfaces, SUBNETS: subnets, PORTS: "" });
  };
  const occupied = (lines: readonly string[]) => lines.map((line) => line.split(" ")[0]);
  const SUBNET = "10.77.7.0/24";

  it("exits with 3 and reports no conflict if `docker network inspect` fails or times out", () => {
    program("ip", print(ROUTES));
    const variables = { OWNER: "dockernet/mine", SUBNETS: "10.2.0.0/24", PORTS: "", NAMES: "" };
    for (const code of [1, 124]) {
      program(
        "docker",
        `[ "$2" != inspect ] || { echo 10.9.0.0/24 br-1 / one; exit ${code}; }; echo id`,
      );
      const { status, stdout } = sh(
        shellScript([{ script: RESERVATION, variables, call: "obstacles" }]),
      );
      assert.deepEqual([status, stdout], [3, ""]);
    }
  });

  it("skips a network that is removed before `docker network inspect`", () => {
    program(
      "docker",
      `case $* in *removed) echo "Error response from daemon: network removed not found" >&2; exit 1 ;;
      *kept) echo 10.9.0.0/24 br-1 / one ;; *) echo kept; echo removed ;; esac`,
    );
    const { stdout } = sh(
      shellScript([
        { script: RESERVATION, variables: { OWNER: "dockernet/mine" }, call: "engine_blocks" },
      ]),
    );
    assert.equal(stdout, "10.9.0.0/24 br-1 / one\n");
  });

  it("fails instead of reporting a subnet or port as free if `ip` or `ss` fails", () => {
    for (const failing of ["ip", "ss"]) {
      for (const name of ["docker", "ip", "ss"]) program(name, name === failing ? "exit 1" : "");
      const variables = { OWNER: "dockernet/mine", SUBNETS: SUBNET, PORTS: "0.0.0.0:80" };
      assert.equal(
        sh(shellScript([{ script: RESERVATION, variables, call: "check" }])).status,
        1,
        failing,
      );
    }
  });

  const KERNEL = "proto kernel scope link src 10.77.7.1";
  const NEXT = ["nexthop via 192.168.5.7 dev eth0 weight 1", "nexthop via 192.168.5.8"];
  /**
   * Builds a test case for a route. The conflict message must quote the route as `ip` prints it.
   */
  const route = (line: string, end = "") =>
    [{ routes: [`${line} ${end}`] }, "route", line] as const;
  const rule = (line: string) => [{ rules: [`100:\t${line}`] }, "rule", line] as const;
  const conflicts: readonly [
    what: string,
    host: Parameters<typeof obstacles>[1],
    kind: string,
    named: string,
  ][] = [
    ["a host bridge with a Docker-like name", ...route(`10.77.7.0/24 dev br-lan ${KERNEL}`)],
    [
      "a bridge that belongs to no Docker network",
      ...route(`10.77.7.0/24 dev docker9 ${KERNEL}`, "linkdown "),
    ],
    [
      "a route via a gateway on a Docker bridge",
      ...route("10.77.7.0/24 via 10.1.0.9 dev br-0123456789ab"),
    ],
    ["a route in another table", ...route("10.64.0.0/10 via 192.168.5.7 dev wg0 table 51820")],
    [
      "a multipath route",
      { routes: [["10.77.0.0/16 proto static", ...NEXT].join(" \\\t")] },
      "route",
      ["10.77.0.0/16 proto static", ...NEXT].join(" "),
    ],
    ["a route of the type unreachable", ...route("unreachable 10.77.7.0/25")],
    ["a route of the type blackhole", ...route("blackhole 10.77.7.0/25")],
    ["a route of the type prohibit", ...route("prohibit 10.77.7.0/25")],
    [
      "a host address that has no subnet route",
      { routes: ["local 10.77.7.9 dev lo table local proto kernel scope host src 10.77.7.9 "] },
      "address",
      "10.77.7.9 dev lo",
    ],
    ["a policy rule that selects another table", ...rule("from all to 10.77.0.0/16 lookup vpn")],
    ["a policy rule of the type prohibit", ...rule("from all to 10.77.7.7 prohibit")],
  ];
  for (const [what, host, kind, named] of conflicts) {
    it(`reports a subnet that overlaps ${what}`, () => {
      const found = obstacles(SUBNET, host);
      assert.deepEqual(occupied(found), [`subnet/${SUBNET}`]);
      naming(kind, `(${named})`)({ message: found.join() });
      assert.deepEqual(obstacles("10.200.0.0/24", host), []);
    });
  }

  const nonConflicts: readonly [what: string, host: Parameters<typeof obstacles>[1]][] = [
    [
      "default routes, including a pair of /1 routes",
      { routes: ["default dev wg0 table 7 ", "0.0.0.0/1 dev tun0 ", "128.0.0.0/1 dev tun0 "] },
    ],
    [
      "unreachable and local default routes",
      { routes: ["unreachable default metric 4278198272 ", "local default dev lo table 100 "] },
    ],
    ["a route of the type throw", { routes: ["throw 10.77.7.0/24 table 52 "] }],
    [
      "a policy rule that selects the main table",
      { rules: ["9:\tfrom all to 10.77.7.0/24 lookup main suppress_prefixlength 0"] },
    ],
    [
      "policy rules that negate the subnet or match it only as the source",
      {
        rules: [
          "9:\tnot from all to 10.77.7.0/24 lookup 51820",
          "8:\tfrom 10.77.7.0/24 lookup 100",
        ],
      },
    ],
    [
      "routes on an interface that the environment owns",
      {
        interfaces: "veth-outside",
        routes: [
          "10.77.7.0/30 dev veth-outside proto kernel scope link src 10.77.7.1 ",
          "local 10.77.7.1 dev veth-outside table local proto kernel scope host src 10.77.7.1 ",
        ],
      },
    ],
  ];
  for (const [what, host] of nonConflicts) {
    it(`reports no conflict for ${what}`, () => assert.deepEqual(obstacles(SUBNET, host), []));
  }

  it("reports a publish address that is on no host interface once, not once per port", () => {
    program("docker", "exit 0");
    program("ss", "exit 0");
    const route =
      'case $* in *127.0.0.1*) echo "local 127.0.0.1 dev lo src 127.0.0.1" ;; *) echo "$4 via 192.168.5.1" ;; esac';
    program("ip", `case $* in *get*) ${route} ;; esac`);
    const look = (ports: string) => run({ SUBNETS: "", PORTS: ports });
    assert.deepEqual(look("0.0.0.0:80 127.0.0.1:81"), []);
    assert.deepEqual(occupied(look("10.1.2.3:80 10.1.2.3:81")), ["address/10.1.2.3"]);
  });

  it("reports an overlapping Docker network by name, and skips the environment's networks", () => {
    const found = obstacles("10.1.0.128/25 10.2.0.0/24 172.17.5.0/24");
    assert.deepEqual(occupied(found), ["subnet/10.1.0.128/25", "subnet/172.17.5.0/24"]);
    assert.match(found.join(), / theirs \(10\.1\.0\.0\/24\),.* bridge \(172\.17\.0\.0\/16\)$/);
  });

  const NAMES = "container/web network/lan network/net volume/hits service/web interface/lo";
  const existing = [
    "ps) echo container/web /; echo container/webs /; echo container/hits / ;;",
    "network) echo network/lan dockernet/mine; echo network/lan dockernet/other; echo network/net dockernet/mine ;;",
    "volume) echo volume/hits / ;;",
    "service) [ $2 = ls ] && echo id || echo service/web / ;;",
  ];
  const names = (verbs: readonly string[]) => {
    program("docker", `case $1 in ${verbs.join("\n")} esac`);
    program("ip", "exit 0");
    return run({ NAMES });
  };

  it("reports a name as taken if any object with that name lacks the environment's labels", () => {
    const found = names(existing);
    assert.deepEqual(occupied(found), [
      "container/web",
      "interface/lo",
      "network/lan",
      "service/web",
      "volume/hits",
    ]);
    assert.match(found[2] ?? "", /dockernet\/other/);
  });

  for (const name of ["container/web", "network/lan", "volume/hits", "service/web"]) {
    it(`reports ${name} as taken when it is the only reserved name`, () => {
      program("docker", `case $1 in ${existing.join("\n")} esac`);
      program("ip", "exit 0");
      assert.deepEqual(occupied(run({ NAMES: name })), [name]);
    });
  }

  it("suggests removing the object for a name conflict, and other settings for a subnet conflict", () => {
    const refusal = (env: Record<string, string>) =>
      sh(`set -eu\n${readScript(RESERVATION)}\ncheck`, { env: { OWNER: "p/s", ...env } }).stderr;
    names(existing);
    assert.match(refusal({ NAMES }), /^environment p\/s: container web .*remove/);
    obstacles(SUBNET);
    assert.match(
      refusal({ SUBNETS: "10.1.0.0/24" }),
      /^environment p\/s: 10\.1\.0\.0\/24 .*theirs.*settings/,
    );
  });

  it("fails if Docker cannot list volumes or services, unless the node is not a swarm manager", () => {
    assert.throws(() => names([...existing.slice(0, 2), "volume) exit 1 ;;"]));
    const managers = (said: string) => () =>
      names([...existing.slice(0, 3), `service) echo "${said}" >&2; exit 1 ;;`]);
    assert.throws(managers("The swarm does not have a leader."));
    assert.equal(managers("This node is not a swarm manager.")().length, 4);
  });

  it("refuses a subnet or port only if a different setting used it in the previous update", () => {
    const before =
      "ports.subnet 10.61.1.0/24\ncounter.subnet 10.61.2.0/24\nports.port 80\ncounter.port 5000";
    const check = (SETTINGS: string, PULUMI_COMMAND_STDOUT = before) =>
      sh(`set -eu\n${readScript(RESERVATION)}\ncheck`, {
        env: { OWNER: "p/s", SETTINGS, PULUMI_COMMAND_STDOUT },
      }).stderr;
    for (const name of ["docker", "ip"]) program(name, "");
    assert.match(
      check("ports.subnet 10.61.2.128/25\ncounter.subnet 10.61.5.0/24"),
      /^.* ports\.subnet .*10\.61\.2\.128\/25.* counter\.subnet .*\n$/,
    );
    assert.match(check("counter.port 80"), /^.* counter\.port .*80.* ports\.port .*\n$/);
    assert.equal(
      check("ports.subnet 10.61.1.0/25\ncounter.subnet 10.61.3.0/24\ncounter.port 800"),
      "",
    );
    assert.equal(check("counter.port 80", ""), "");
  });

  it("exits with 3 if the engine does not respond, because Docker's bridges are then unknown", () => {
    const routes = ["10.77.7.0/24 dev br-lan "];
    assert.equal(obstacles(SUBNET, { routes }).length, 1);
    assert.throws(() => obstacles(SUBNET, { routes }, "exit 1"), { actual: 3 });
  });
});
