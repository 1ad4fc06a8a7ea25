import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assignments, readScript } from "../../../components/host-script/scriptText.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { fakePrograms } from "../fakes.ts";

const SCRIPT = pathToFileURL(join(PROJECT, "components/cluster-store-engine/endpoints.sh"));
const HERE = "10.0.0.11";
const THERE = "10.0.0.12";

/** An endpoint in the store. */
interface Endpoint {
  readonly name: string;
  readonly locator: string;
}

describe("endpoints in a cluster store", () => {
  const { folder, program, sh } = fakePrograms();

  /**
   * What the engine is asked to do if the store has these endpoints, `running` are on the network,
   * those and `later` at the second look, and `stopped` exist.
   */
  function asked(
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
      `set -eu\n${assignments(variables)}\n${readScript(SCRIPT)}\nrelease_endpoints n1\n`,
    );
    assert.deepEqual([status, stderr !== ""], [0, warns], stderr);
    return readFileSync(log, "utf8").trim().split("\n").filter(Boolean);
  }

  const own = { name: "web", locator: HERE };
  const others = { name: "web", locator: THERE };

  it("are removed if their container is of this host and does not run, under another name while it exists", () => {
    assert.deepEqual(asked([own]), ["network disconnect --force n1 web"]);
    assert.deepEqual(asked([own], { stopped: "web", running: "redis" }), [
      "rename web web.released",
      "network disconnect --force n1 web",
      "rename web.released web",
    ]);
  });

  it("are kept if another container's id starts with their name", () => {
    assert.deepEqual(asked([{ name: "db", locator: HERE }], { warns: true }), []);
  });

  it("are kept if the engine does not say whether their container exists", () => {
    assert.deepEqual(asked([{ name: "slow", locator: HERE }], { warns: true }), []);
  });

  it("of an engine that was upgraded are left to the other engines, as those of no host", () => {
    assert.deepEqual(asked([own, others], { version: "26.1.5" }), [
      '/docker/network/v1.0/endpoint/n1/0 {"name":"web","locator":"0.0.0.0"}',
    ]);
  });

  it("are kept if their container runs, or runs soon after", () => {
    assert.deepEqual(asked([own], { running: "web" }), []);
    assert.deepEqual(asked([own], { later: "web" }), []);
  });

  it("of another host are kept, also if a stopped container here has that name, unless that host is gone", () => {
    assert.deepEqual(asked([others], { stopped: "web" }), []);
    assert.deepEqual(asked([others], { stopped: "web", addresses: "" }), []);
    assert.deepEqual(asked([others], { addresses: HERE }), ["network disconnect --force n1 web"]);
  });
});

describe("an engine that sends packets to a host's old address", () => {
  it("starts the containers that it has stopped, also if its restart fails", () => {
    const { folder, program, sh } = fakePrograms();
    program("docker", 'if [ "$1" = ps ]; then echo web; else echo "$*" >>"$0.log"; fi');
    const script = readScript(
      new URL("../../../components/overlay-network/moved.sh", import.meta.url),
    );
    const failing = "forwards_to_lost() { :; }; restart() { return 1; }";
    assert.equal(
      sh(`set -eu\nNAME=demo ADDRESSES=${HERE}\n${script}\n${failing}\nfollow_moves n1`).status,
      1,
    );
    assert.equal(readFileSync(join(folder, "docker.log"), "utf8"), "stop web\nstart web\n");
  });
});
