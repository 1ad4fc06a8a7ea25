import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { overlapIn, parseSurvey } from "../../../../../components/swarm/network/nodeNetworks.ts";
import { naming } from "../../../../support/assertions.ts";
import { fakePrograms } from "../../../fakes.ts";
import { route } from "../../../routes.ts";

const scriptAt = (path: string) =>
  readScript(new URL(`../../../../../components/swarm/${path}`, import.meta.url));

/** Runs a function of a script on a fake host that has a default route and `routes`. */
function call(path: string, code: string, routes: readonly string[], docker = "exit 1") {
  const { sh, folder, program } = fakePrograms();
  const table = ["Iface", route("0.0.0.0", "0.0.0.0", "192.168.1.1"), ...routes];
  writeFileSync(`${folder}/routes`, table.join("\n"));
  program("docker", `cd ${folder}\n${docker}`);
  const host = `ROUTES=${folder}/routes; dockernet_list_addresses() { echo 127.0.0.1; echo 192.168.1.9; }`;
  const { status, stdout } = sh(`set -eu\nNAME=demo\n${scriptAt(path)}\n${host}\n${code}`);
  return status === 0 ? stdout.trim() : undefined;
}

describe("the pool of a new swarm without pools", () => {
  const wide = route("10.0.0.0", "255.0.0.0", "192.168.1.2");
  for (const [what, variables, routes, pool] of [
    ["no network in 10.0.0.0/8", "", [], ""],
    ["a route that only discards", "", [route("10.0.0.0", "255.0.0.0", "0.0.0.0", "*")], ""],
    ["a manager in 10.0.1.0/24", "", [route("10.0.1.0", "255.255.255.0")], "10.61.0.0/16"],
    ["a node's address alone", "NODES=10.0.0.12", [], "10.61.0.0/16"],
    ["a worker in the spare pool", "NODE_NETWORKS=10.61.7.0/24", [], "10.62.0.0/16"],
    ["a route to all of 10.0.0.0/8", "", [wide], "172.16.0.0/16"],
    ["routes to every spare range", "NODE_NETWORKS=172.16.0.0/12", [wide], undefined],
  ] as const) {
    it(`is ${pool === undefined ? "refused" : pool || "the engine's"} for ${what}`, () => {
      assert.equal(call("cluster/node.sh", `${variables}\nprint_spare_pool`, routes), pool);
    });
  }
});

describe("the subnet of a new overlay without a subnet", () => {
  const manager = (settings: string, nodes: string, allocated: number) => `case "$*" in
    info*Cluster*) echo '4789 ${settings}' ;;
    "node ls"*) echo n1 ;;
    "node inspect"*) ${nodes} ;;
    "network ls"*) echo i1 ;;
    *" i1") echo ingress 10.0.0.0/24 ;;
    *len*) echo ${allocated} ;;
    esac`;
  const optionsFor = (networks: string, settings = "[] 24", nodes = ":", allocated = 1) =>
    call(
      "network/network.sh",
      `NODE_NETWORKS='${networks}'; create_swarm_network() { echo "$*"; }; await() { shift; "$@"; }
      create_network_clear_of_nodes`,
      [],
      manager(settings, nodes, allocated),
    );

  it("is the engine's choice if the pools are clear", () => {
    assert.equal(optionsFor("10.0.1.0/24", "[10.61.0.0/16] 24"), "");
  });

  it("avoids other overlays, the nodes' networks, and nodes that only the manager knows", () => {
    assert.equal(optionsFor("10.0.1.0/24"), "--subnet 10.0.2.0/24");
    assert.equal(optionsFor("10.0.0.0/16"), "--subnet 10.1.0.0/24");
    assert.equal(optionsFor("", "[] 24", "echo 10.0.1.13/32"), "--subnet 10.0.2.0/24");
    assert.equal(optionsFor("10.7.0.0/16", "[10.7.0.0/24 10.8.0.0/24] 26"), "--subnet 10.8.0.0/26");
  });

  it("is refused if the pools are covered, the nodes cannot be listed, or the subnet was taken", () => {
    assert.equal(optionsFor("10.0.0.0/8"), undefined);
    assert.equal(optionsFor("", "[] 24", "exit 1"), undefined);
    assert.equal(optionsFor("10.0.1.0/24", "[] 24", ":", 0), undefined);
  });
});

describe("the survey of the nodes' networks", () => {
  const printed = call("network/survey.sh", "survey", [route("10.0.1.0", "255.255.255.0")]);

  it("names the node whose route or address a range overlaps, also without an engine", () => {
    const survey = parseSurvey([{ name: "node2", printed }]);
    const message = overlapIn(survey, ["10.9.0.0/16", "10.0.0.0/16"]) ?? "";
    naming("10.0.0.0/16", "10.0.1.0/24", "node2")({ message });
    assert.ok(overlapIn(survey, ["192.168.1.0/28"]));
    assert.deepEqual([overlapIn(survey, ["10.0.2.0/24"]), survey.hasSwarm], [undefined, false]);
  });

  it("keeps a silent host as a failure, and takes only subnets from an answer", () => {
    const { networks, failures } = parseSurvey([
      { name: "node1", printed: "network \u001b[2J/24\nnetwork 10.0.0.0/99\nnetwork $(id)" },
      { name: "node2", printed: new Error("timeout") },
    ]);
    assert.deepEqual([networks, failures.length], [[], 1]);
  });
});
