import assert from "node:assert/strict";
import { quote, readScript } from "../../../components/internal/index.ts";
import { ABSENCE_MESSAGES, OTHER_ERRORS } from "../../support/absence.ts";
import { fakePrograms } from "../fakes.ts";

const NO_LEADER = "Error response from daemon: The swarm does not have a leader";
const scriptAt = (path: string) => readScript(new URL(`../../../${path}`, import.meta.url));
const PRELUDE = scriptAt("components/host/library/prelude.sh");

interface Site {
  readonly script: string;
  readonly call: string;
  /** The kind of the listed objects `gone` and `kept`. */
  readonly kind: string;
  /** Branches of the fake docker's `case "$*"`, which come before the listings. */
  readonly answers?: string;
  /** What docker prints about the object `kept`. */
  readonly described?: string;
  readonly printed: string;
}

/** Runs a site on an engine that lists `gone` every time, and fails each command on `gone`. */
function run(
  { script, call, answers = "", described = "kept" }: Omit<Site, "printed">,
  error: string,
) {
  const { program, sh } = fakePrograms();
  program(
    "docker",
    `case "$*" in ${answers}
      ps* | *" ls"*) printf '%s\\n' gone kept; exit ;;
    esac
    exit_code=0
    for word; do
      case $word in
        kept) echo ${quote(described)} ;;
        gone) echo ${quote(error)} >&2; exit_code=1 ;;
        broken) echo ${quote(NO_LEADER)} >&2; exit_code=1 ;;
      esac
    done
    exit $exit_code`,
  );
  const variables = "SUBJECT=test NAME=web:1 OWNER=shop/dev CLUSTER=c1 WITHIN=1";
  return sh([variables, "set -eu", PRELUDE, scriptAt(script), call].join("\n"));
}

describe("a script's docker command on listed objects", () => {
  const inspect = (kind: string, error: string, names = "gone kept") => {
    const call = `inspect_objects ${kind} "${names}" format`;
    const { status, stdout } = run(
      { script: "components/host/library/engineObjects.sh", call, kind },
      error,
    );
    return [status, stdout];
  };

  for (const [kind, said] of ABSENCE_MESSAGES)
    it(`leaves a ${kind} out after: ${said}`, () =>
      assert.deepEqual(inspect(kind, said), [0, "kept\n"]));

  for (const [kind, said] of OTHER_ERRORS)
    it(`refuses for a ${kind} after: ${said}`, () =>
      assert.deepEqual(inspect(kind, said), [3, ""]));

  it("refuses if one object is gone and another has an error", () =>
    assert.deepEqual(inspect("node", "node gone not found", "gone broken kept"), [3, ""]));
});

const NETWORK_ID = "n".repeat(25);
const SITES: Readonly<Record<string, Site>> = {
  "the containers that keep a node in its swarm": {
    script: "components/swarm/cluster/node.sh",
    call: "list_attached_containers",
    kind: "container",
    described: `/web ${NETWORK_ID} `,
    printed: "the container web",
  },
  "the nodes that a port guard admits": {
    script: "components/host/guard/members.sh",
    call: "list_node_addresses",
    kind: "node",
    printed: "kept",
  },
  "the networks whose peers a port guard admits": {
    script: "components/host/guard/members.sh",
    call: "list_network_peers",
    kind: "network",
    printed: "kept",
  },
  "the nodes that an overlay's subnet avoids": {
    script: "components/swarm/network/nodeNetworks.sh",
    call: "list_node_addresses",
    kind: "node",
    printed: "kept",
  },
  "the search for former nodes": {
    script: "components/swarm/cluster/roles.sh",
    call: "NODES=n1; count_stacks() { echo 1; }; list_former_nodes",
    kind: "node",
    described: "kept ready h@10.0.0.1 named",
    printed: "kept",
  },
  "the demotion, drain and removal of a former node": {
    script: "components/swarm/cluster/roles.sh",
    call: "list_former_nodes() { echo gone; }; demote_node gone; remove_former_nodes",
    kind: "node",
    answers: "*Status.State*) echo ready; exit ;;",
    printed: "",
  },
  "the restart of containers in a forced new swarm": {
    script: "components/swarm/cluster/alone.sh",
    call: "restart_attached_containers copy",
    kind: "container",
    printed: "",
  },
  "the nodes on which a service may run": {
    script: "components/swarm/service/nodes.sh",
    call: "",
    kind: "node",
    printed: "kept",
  },
  "the tasks of a service": {
    script: "components/swarm/service/nodes.sh",
    call: "",
    kind: "task",
    answers: `"node "*) exit ;; "service ls"*) echo web:1; exit ;; "service ps"*) echo gone kept; exit ;;`,
    printed: "kept",
  },
  "the removal of a build's stages": {
    script: "components/image/on-host/image.sh",
    call: "printf ' ---> %s\\n' gone kept | remove_build_stages -",
    kind: "image",
    printed: "",
  },
  "the restart of containers after a host has moved": {
    script: "components/overlay/network/moved.sh",
    call: 'restart_engine_and_await_gossip() { :; }; restart_engine_and_containers "gone kept"',
    kind: "container",
    printed: "",
  },
  "the removal of a dead node": {
    script: "lab/recovery/deadNode.sh",
    call: "NODE=gone; await() { :; }; remove_node",
    kind: "node",
    printed: "",
  },
  "the doctor's bridge networks": {
    script: "lab/hosts/engineSettings.sh",
    call: "settings | grep ^networks",
    kind: "network",
    described: "{}",
    printed: "networks [{}]",
  },
};

describe("an object that goes after each listing", () => {
  for (const [title, site] of Object.entries(SITES)) {
    it(`is left out of ${title}, where any other error fails`, () => {
      const { status, stdout, stderr } = run(site, `Error: No such ${site.kind}: gone`);
      assert.deepEqual([status, stdout.trim()], [0, site.printed], stderr);
      assert.notEqual(run(site, NO_LEADER).status, 0);
    });
  }

  it("is not taken for another stack's service", () => {
    const listedOnce = `"service ls"*) [ -e "$0.listed" ] || echo own; touch "$0.listed"; exit ;;`;
    const answers = `${listedOnce} ps* | "network ls"*) exit ;;`;
    const call = "STATE=/nonexistent; list_other_users";
    const site = { script: "components/swarm/cluster/node.sh", call, kind: "service", answers };
    const { status, stdout } = run(site, "");
    assert.deepEqual([status, stdout], [0, ""]);
  });
});
