import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assignments, readScript } from "../../../../components/internal/shell/scriptText.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { fakePrograms } from "../../fakes.ts";

const SCRIPT = pathToFileURL(join(PROJECT, "components/overlay/engine/endpoints.sh"));
const HERE = "10.0.0.11";
const THERE = "10.0.0.12";

interface Endpoint {
  readonly name: string;
  readonly locator: string;
}

describe("releasing stale endpoints in a cluster store", () => {
  const { folder, program, sh } = fakePrograms();

  /**
   * Runs `release_stale_endpoints` against a fake store that holds `endpoints`, and returns the changes
   * that the script requested from docker and etcdctl. `running` names the containers on the
   * network, `later` the containers that have joined by the script's second listing, and `stopped`
   * the containers that exist but do not run.
   */
  function requestedChanges(
    endpoints: readonly Endpoint[],
    {
      running = "",
      later = "",
      stopped = "",
      addresses = `${HERE} ${THERE}`,
      version = "20.10.24",
      warns = false,
    } = {},
  ): string[] {
    const log = join(folder, "log");
    writeFileSync(log, "");
    writeFileSync(join(folder, "running"), `${running}\n`);
    program("sleep", `echo ${later} >>${folder}/running`);
    program("timeout", 'shift; exec "$@"');
    program(
      "docker",
      `case "$*" in
      version*) echo ${version} ;;
      "ps --filter network=n1 "*) cat ${folder}/running ;;
      "container inspect"*" slow") exit 124 ;;
      "container inspect"*" db") echo /other false ;;
      "container inspect"*) for each in "$@"; do :; done; case " ${stopped} " in *" $each "*) echo "/$each false" ;; *) echo "Error: No such container: $each" >&2; exit 1 ;; esac ;;
      *) echo "$*" >>${log} ;;
      esac`,
    );
    const values = endpoints.map(
      (endpoint, index) =>
        `"get /docker/network/v1.0/endpoint/n1/${index}") echo '${JSON.stringify(endpoint)}' ;;`,
    );
    const keys = endpoints.map((_, index) => `/docker/network/v1.0/endpoint/n1/${index}`);
    program(
      "etcdctl",
      `while case $1 in --*) ;; *) false ;; esac; do shift 2; done
      case "$*" in "ls --recursive /docker/network/v1.0/endpoint/n1") printf '%s\\n' ${keys.join(" ")} ;; ${values.join(" ")}
      set*) echo "$4 $5" >>${log} ;; *) exit 1 ;; esac`,
    );
    const variables = { STORE: `etcd://${HERE}:2379`, ADDRESS: HERE, ADDRESSES: addresses };
    const { status, stderr } = sh(
      `set -eu\n${assignments(variables)}\n${readScript(SCRIPT)}\nrelease_stale_endpoints n1\n`,
    );
    assert.deepEqual([status, stderr !== ""], [0, warns], stderr);
    return readFileSync(log, "utf8").trim().split("\n").filter(Boolean);
  }

  const own = { name: "web", locator: HERE };
  const others = { name: "web", locator: THERE };

  it("disconnects the endpoint of a missing local container, and briefly renames a stopped one", () => {
    assert.deepEqual(requestedChanges([own]), ["network disconnect --force n1 web"]);
    assert.deepEqual(requestedChanges([own], { stopped: "web", running: "redis" }), [
      "rename web web.released",
      "network disconnect --force n1 web",
      "rename web.released web",
    ]);
  });

  it("keeps an endpoint and warns if its name is a prefix of another container's id", () => {
    assert.deepEqual(requestedChanges([{ name: "db", locator: HERE }], { warns: true }), []);
  });

  it("keeps an endpoint and warns if inspecting its container times out", () => {
    assert.deepEqual(requestedChanges([{ name: "slow", locator: HERE }], { warns: true }), []);
  });

  it("sets the locator of local endpoints to 0.0.0.0 if the engine is too new for cluster stores", () => {
    assert.deepEqual(requestedChanges([own, others], { version: "26.1.5" }), [
      '/docker/network/v1.0/endpoint/n1/0 {"name":"web","locator":"0.0.0.0"}',
    ]);
  });

  it("keeps an endpoint whose container is running or starts moments later", () => {
    assert.deepEqual(requestedChanges([own], { running: "web" }), []);
    assert.deepEqual(requestedChanges([own], { later: "web" }), []);
  });

  it("keeps another host's endpoint despite a stopped local namesake, unless that host is gone", () => {
    assert.deepEqual(requestedChanges([others], { stopped: "web" }), []);
    assert.deepEqual(requestedChanges([others], { stopped: "web", addresses: "" }), []);
    assert.deepEqual(requestedChanges([others], { addresses: HERE }), [
      "network disconnect --force n1 web",
    ]);
  });
});

describe("repairing an engine that sends packets to another host's old address", () => {
  function repair(restart: string) {
    const { folder, program, sh } = fakePrograms();
    program("docker", 'if [ "$1" = ps ]; then echo web; else echo "$*" >>"$0.log"; fi');
    const script = readScript(
      new URL("../../../../components/overlay/network/moved.sh", import.meta.url),
    );
    const fakes = `is_forwarding_to_former_address() { :; }
      restart_engine() { ${restart}; }; await_gossip() { docker gossips; }`;
    const { status } = sh(
      `set -eu\nNAME=demo ADDRESSES=${HERE}\n${script}\n${fakes}\nrestart_containers_if_host_has_moved n1`,
    );
    return { status, log: readFileSync(join(folder, "docker.log"), "utf8") };
  }

  it("starts the containers only after the restarted engine gossips", () => {
    assert.deepEqual(repair(":"), { status: 0, log: "stop web\ngossips\nstart web\n" });
  });

  it("starts the stopped containers again even if the engine's restart fails", () => {
    assert.deepEqual(repair("return 1"), { status: 1, log: "stop web\nstart web\n" });
  });
});
