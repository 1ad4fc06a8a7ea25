import assert from "node:assert/strict";
import { admittedLines, nextClaimName } from "../../../../../components/host/guard/claim.ts";
import { ClusterStoreEngine, SwarmCluster } from "../../../../../components/index.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { parseAssignments } from "../../../../../components/internal/state/variables.ts";
import { recordResources, settled, textOf } from "../../../../support/stacks/registered.ts";
import { recordRequests } from "../../../../support/stacks/requests.ts";
import { fakePrograms } from "../../../fakes.ts";

const GUARD = readScript(new URL("../../../../../components/host/guard/guard.sh", import.meta.url));
const PRIVATE = "10.0.0.11";
const PUBLIC = "198.51.100.11";
const MEMBER = "198.51.100.12";

describe("the port guard's script", () => {
  const { sh, program } = fakePrograms();
  const call = (code: string, variables = {}) => sh(`${assignments(variables)}\n${GUARD}\n${code}`);

  for (const [own, sender, isAdmitted] of [
    [[PRIVATE], "10.0.0.12", false],
    [[PRIVATE], "10.0.1.255", true],
    [[PRIVATE], "10.0.2.0", false],
    [[PRIVATE], "100.64.0.1", false],
    [[PRIVATE], MEMBER, true],
    [[PRIVATE], "fd00::1", false],
    [[PUBLIC], MEMBER, true],
    [[PUBLIC], "198.51.100.13", false],
    [[PRIVATE, PUBLIC], "10.0.1.12", true],
  ] as const) {
    it(`${isAdmitted ? "admits" : "does not admit"} ${sender} at ${own.join(" and ")}`, () => {
      const ADMITTED = admittedLines(own, [...own, MEMBER, "10.0.1.0/24"]).join("\n");
      const ADDRESSES = own.join(" ");
      assert.equal(
        call(`is_admitted ${sender}`, { ADMITTED, ADDRESSES }).status,
        isAdmitted ? 0 : 1,
      );
    });
  }

  for (const [what, heard, cut, unknown, members, doubts] of [
    ["no packet that would be dropped", 0, 0, 0, "", 0],
    ["a stranger's packets beside a member that was heard", 9, 0, 5, "known", 0],
    ["a member's packet that would be dropped", 9, 1, 0, "known", 1],
    ["unknown packets beside a silent member", 0, 0, 5, "known", 1],
    ["unknown packets and unknown members", 9, 0, 5, "", 1],
  ] as const) {
    it(`${doubts ? "leaves the ports open" : "closes the ports"} after a trial with ${what}`, () => {
      const COUNTED = `-A dockernet-trial -s ${MEMBER}/32 -p udp -m udp --dport 7946 -c ${heard} 0
        -A dockernet-trial -i lo -c 70 0 -j RETURN
        -A dockernet-trial -s ${MEMBER}/32 -p tcp -m tcp --dport 2377 -c ${cut} 0 -j RETURN
        -A dockernet-trial -p tcp -m tcp --dport 2377 -c ${unknown} 0 -j RETURN`;
      const { stdout } = call(`echo "$COUNTED" | judge_trial "${members}" | wc -l`, { COUNTED });
      assert.equal(Number(stdout), doubts);
    });
  }

  it("takes sshd and foreign VXLAN interfaces for other software, but not Docker or the loopback", () => {
    const socket = (address: string, name: string) =>
      `echo 'LISTEN 0 9 ${address}:2377 *:* users:(("${name}",pid=1,fd=3))'`;
    const sockets = [socket("*", "dockerd"), socket("*", "sshd"), socket("127.0.0.1", "local")];
    program("ss", `case $* in *2377) ${sockets.join(";")} ;; esac`);
    program("nsenter", "exit 1");
    program(
      "ip",
      `printf '%s dstport %s ttl\\n' '5: vx-001001-k3j2h:' 4789 '6: vxlan.calico:' 4789 '7: flannel.1:' 8472`,
    );
    const { stdout } = call("list_other_software_doubts 'tcp/2377 udp/4789'");
    assert.deepEqual(stdout.match(/dockerd|sshd|local|vx-|calico|flannel/g), ["sshd", "calico"]);
  });

  describe("beside a claim that closes udp/4789", () => {
    const { folder, sh, program } = fakePrograms();
    const beside = (code: string) =>
      sh(`${GUARD}\nSTATE=${folder} CLAIM=${folder}/own.claim UNITS=${folder} UNIT=unit
        echo 'port udp 4789' >${folder}/other.claim; touch $CLAIM $UNITS/$UNIT
        ${code}`);

    it("refuses a new data port that other software uses", () => {
      program("ss", "");
      program("nsenter", "exit 1");
      program("ip", "printf '%s dstport %s ttl\\n' '6: calico:' 4789 '7: flannel.1:' 8472");
      const update = (port: number) =>
        beside(`has_rules() { :; }; list_host_doubts() { :; }; lock_claims() { :; }; existed() { :; }
          close_ports() { echo closed; }; OWNER=a ADMITTED=none ADDRESSES=${PRIVATE} MEMBERS= PORTS=udp/${port}; up`);
      assert.deepEqual([update(4789).stdout, update(4790).stdout], ["closed\n", "closed\n"]);
      assert.deepEqual([update(8472).status, /flannel/.test(update(8472).stderr)], [1, true]);
    });

    it("keeps that claim, but lets no boot restore a guard that up has left open", () => {
      program("systemctl", "");
      const { stdout } = beside(
        `ATTEMPT=3; leave_ports_open why; ls ${folder} | grep -E 'claim|unit'`,
      );
      assert.equal(stdout, "open 3 why\nother.claim\n");
    });
  });

  describe("with a claim that admits all of 10.0.0.0/8", () => {
    const NEIGHBOUR = "10.0.0.13";
    /** Returns the first word that `up` prints, and the senders of the new claim. */
    function narrow(cluster: string, variables: Record<string, string> = {}) {
      const { folder, sh } = fakePrograms();
      const given = {
        NAME: "next",
        OWNER: "shop/prod",
        ATTEMPT: "0",
        PORTS: "udp/4789",
        ADDRESSES: PRIVATE,
        MEMBERS: PRIVATE,
        ADMITTED: admittedLines([PRIVATE], [PRIVATE]).join("\n"),
        ...variables,
      };
      const { stdout, stderr } = sh(`${assignments(given)}\n${GUARD}
        STATE=${folder} CLAIM=${folder}/next.claim
        printf '%s\\n' '# Owner: shop/prod' 'port udp 4789' 'admit 10.0.0.0/8 ${PRIVATE}' >$STATE/last.claim
        for name in lock_claims has_rules apply_claims has_systemd install_restore_unit \\
          list_host_doubts list_own_devices print_route_field list_trial_doubts; do
          eval "$name() { :; }"
        done
        has_address() { [ "$1" = ${PRIVATE} ]; }
        read_cluster() { is_in_cluster=yes member_addresses= cluster_doubt= silence_doubt=; ${cluster}; }
        up | cut -d ' ' -f 1; sed -n 's/^admit \\([^ ]*\\).*/\\1/p' $CLAIM`);
      assert.equal(stderr, "");
      return stdout.trim().split("\n");
    }
    const NARROW = ["closed", `${PRIVATE}/32`];
    const WIDE = ["open", `${PRIVATE}/32`, "10.0.0.0/8"];
    const withNeighbour = `member_addresses=${NEIGHBOUR}`;

    it("narrows the claim if all live members are declared", () =>
      assert.deepEqual(narrow(`member_addresses=${PRIVATE}`), NARROW));

    it("keeps the range for an undeclared member, a silent engine and a failed trial", () => {
      assert.deepEqual(narrow(withNeighbour), WIDE);
      assert.deepEqual(narrow("silence_doubt=stopped"), WIDE);
      assert.deepEqual(narrow("list_trial_doubts() { echo cut; }"), WIDE);
    });

    it("narrows the claim if the undeclared member leaves in this update", () =>
      assert.deepEqual(narrow(withNeighbour, { LEAVERS: NEIGHBOUR }), NARROW));

    it("ignores the claim of another stack", () =>
      assert.deepEqual(narrow(withNeighbour, { OWNER: "shop/dev", MEMBERS: "" }), NARROW));
  });

  for (const [what, answer, doubts] of [
    ["has left a swarm", `echo '"ServerVersion":"20"'`, false],
    [
      "has a cluster store",
      `echo '"ServerVersion":"20","ClusterStore":"a","ClusterAdvertise":"b"'`,
      true,
    ],
    ["does not say whether it has a cluster store", "exit 1", true],
  ] as const) {
    it(`${doubts ? "doubts" : "accepts"} an engine that gossips outside a swarm and ${what}`, () => {
      const { sh, program } = fakePrograms();
      program("ss", `echo 'users:(("dockerd",pid=1,fd=3))'`);
      program("docker", `case $1 in info) echo inactive ;; system) ${answer} ;; esac`);
      const { stdout } = sh(`${GUARD}\nKIND=swarm; read_cluster; printf %s "$cluster_doubt"`);
      assert.equal(stdout !== "", doubts);
    });
  }

  for (const [error, status] of [
    ["RTNETLINK answers: Network is unreachable", 0],
    ["Cannot open netlink socket: Too many open files", 1],
  ] as const) {
    it(`${status ? "fails" : "has no doubt"} if the route to a member gives "${error}"`, () => {
      const { sh, program } = fakePrograms();
      program("ip", `[ "$2" = route ] || exit 0; echo '${error}' >&2; exit 2`);
      const variables = assignments({ ADDRESSES: PUBLIC, ADMITTED: `${MEMBER}/32 ${PUBLIC}` });
      const result = sh(`${variables}\n${GUARD}\nlist_member_doubts ${MEMBER}`);
      assert.deepEqual([result.status, result.stdout], [status, ""]);
    });
  }

  it("fails instead of doubting a stopped engine if a claim cannot be read", () => {
    const { folder, sh, program } = fakePrograms();
    program("docker", "exit 1");
    const { status, stdout } = sh(`${GUARD}\nSTATE=${folder} KIND=swarm; mkdir $STATE/a.claim
      read_cluster; echo "$cluster_doubt"`);
    assert.deepEqual([status, stdout], [1, ""]);
  });

  it("reports no drift if iptables cannot list the rules", () => {
    const { folder, sh, program } = fakePrograms();
    program("iptables", "exit 4");
    const { status, stdout } = sh(`${GUARD}\nSTATE=${folder}; has_rules iptables || echo drifted`);
    assert.deepEqual([status, stdout], [1, ""]);
  });
});

describe("the port guard's claim", () => {
  const linesFor = (...members: string[]) => admittedLines([PUBLIC], [PUBLIC, ...members]);
  const last = { claimName: "0123456789", admitted: linesFor(MEMBER) };

  it("keeps its name for a new member, and gets a new name when a member departs", () => {
    assert.equal(nextClaimName(last, linesFor(MEMBER, "198.51.100.13")), last.claimName);
    assert.notEqual(nextClaimName(last, linesFor("198.51.100.13")), last.claimName);
  });
});

describe("the port guard's step", () => {
  const host = { kind: "ssh", connection: { host: PUBLIC, hostKey: "ssh-ed25519 AAAA" } } as const;
  const nodes = [{ nodeName: "node1", address: PRIVATE, role: "manager", host }] as const;
  const store = { host, endpoint: "http://10.0.0.11:2379", clusterToken: "t", address: PRIVATE };
  const OF_STORE = "tcp/7946 udp/7946 udp/4789";

  for (const [what, declare, ports] of [
    [
      "a swarm",
      () => new SwarmCluster("swarm", { nodes, dataPort: 4790 }),
      "tcp/2377 tcp/7946 udp/7946 udp/4790",
    ],
    ["a swarm without guardPorts", () => new SwarmCluster("swarm", { nodes, guardPorts: false })],
    [
      "a cluster store",
      () => new ClusterStoreEngine("e", { ...store, peers: ["10.0.0.0/24"] }),
      OF_STORE,
    ],
    [
      "a cluster store without guardPorts",
      () => new ClusterStoreEngine("e", { ...store, guardPorts: false }),
    ],
    [
      "a lone public cluster store",
      () => new ClusterStoreEngine("e", { ...store, address: PUBLIC, peers: [] }),
      OF_STORE,
    ],
  ] as const) {
    it(`closes ${ports ?? "nothing"} before the engine of ${what} listens`, async () => {
      const seen = await recordResources();
      const requests = recordRequests();
      declare();
      await settled(seen);
      const guard = seen.find(({ name, inputs }) => name.includes("guard") && inputs.stdin);
      assert.equal(parseAssignments(textOf(guard?.inputs.stdin)).PORTS, ports);
      const engine = requests.findLast((each) => ["swarm-node1", "e"].includes(each.getName()));
      const waitsForGuard = engine
        ?.getDependenciesList()
        .some((urn) => /Command::.*guard/.test(urn));
      assert.equal(waitsForGuard, ports !== undefined);
    });
  }
});
