import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { withVerbs } from "../../../components/host/script/verbs.ts";
import { assignments, readScript } from "../../../components/internal/shell/scriptText.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { fakePrograms } from "../fakes.ts";

const SILENT =
  "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?";
const MINE = "dockernet/practice";
/** Matches the docker commands that change something on an engine. */
const CHANGES = /\b(rm|disconnect|leave|init|join(?!-)|create|rename|run|update)\b/;

describe("host scripts that query a Docker engine", () => {
  const { folder, program, sh } = fakePrograms();
  const data = join(folder, "data");
  const log = join(folder, "log");
  before(() => {
    program("id", "echo 0");
    for (const name of ["sleep", "ss", "journalctl"]) program(name, "");
    program("systemctl", 'case "$*" in *ActiveState*) echo inactive ;; *) exit 1 ;; esac');
    program("ip", "echo '1: eth0 inet 10.0.0.11/24 brd 10.0.0.255'");
  });

  /**
   * Runs a verb of a script with a fake `docker` and `curl`. Returns the exit code, stderr, and the
   * docker commands that would have changed the engine.
   */
  function run(
    file: string,
    verb: string,
    variables: Record<string, string>,
    { docker = "", curl = "exit 7" },
  ) {
    writeFileSync(log, "");
    program("docker", `echo "$*" >>${log}\n${docker}`);
    program("curl", curl);
    const script = pathToFileURL(join(PROJECT, "components", file));
    const { status, stderr } = sh(`${assignments(variables)}\n${withVerbs(readScript(script))}`, {
      verb,
      env: { TMPDIR: folder },
    });
    const changed = readFileSync(log, "utf8")
      .split("\n")
      .filter((line) => CHANGES.test(line));
    return { status, stderr, changed };
  }

  const LABELS = "dockernet.project=dockernet\ndockernet.stack=practice";
  const FORGETS: readonly (readonly [string, Record<string, string>])[] = [
    ["container/linked/linked.sh", { NAME: "client", LABELS }],
    ["overlay/endpoint/release.sh", { NETWORK: "many", LABEL: "a=b" }],
    ["image/copy/keep.sh", { IMAGE: "sha256:0" }],
    ["overlay/network/network.sh", { NAME: "demo", SUBNET: "10.10.0.0/24", LABELS }],
    ["swarm/network/network.sh", { NAME: "demo", LABELS }],
    ["swarm/service/service.sh", { NAME: "web", OWNER: MINE }],
    ["swarm/cluster/node.sh", { OWNER: MINE }],
  ];
  /** A fake `docker` for an engine without objects. `inspect` fails with the message `$WORDS`. */
  const EMPTY = `case "$*" in
    *DockerRootDir*) echo ${data} ;; *LocalNodeState*) echo inactive ;;
    *inspect*) for name in "$@"; do :; done; echo "Error response from daemon: $WORDS" >&2; exit 1 ;;
    esac`;
  for (const [file, variables] of FORGETS) {
    it(`down fails if the engine is unreachable, but succeeds if the object is gone: ${file}`, () => {
      const { status, stderr, changed } = run(file, "down", variables, {
        docker: `echo '${SILENT}' >&2; exit 1`,
      });
      assert.notEqual(status, 0, stderr);
      assert.deepEqual(changed, []);
      for (const words of ["No such $1: $name", "$1 $name not found", "get $name: no such $1"]) {
        const docker = EMPTY.replace("$WORDS", words);
        const gone = run(file, "down", variables, { docker, curl: "echo '[]'" });
        assert.deepEqual([gone.status, gone.stderr, gone.changed], [0, "", []], words);
      }
    });
  }

  it("accept a volume that is absent, has our owner mark, or is unmarked and used by our container", () => {
    const ENGINES = [
      ["echo 'Error: No such volume: hits' >&2; exit 1", 0],
      [`echo ${MINE}`, 0],
      ["case $1 in ps) echo redis ;; *) echo / ;; esac", 0],
      ["case $1 in ps) echo redis2 ;; *) echo / ;; esac", 1],
      ["case $1 in ps) echo redis ;; *) echo other/stack ;; esac", 1],
      [`echo '${SILENT}' >&2; exit 1`, 3],
    ] as const;
    for (const [docker, code] of ENGINES) {
      const { status, changed } = run(
        "container/volume/free.sh",
        "up",
        { NAME: "hits", OWNER: MINE, CONTAINER: "redis" },
        { docker },
      );
      assert.deepEqual([status, changed], [code, []], docker);
    }
  });

  describe("on a swarm node", () => {
    const OTHER = "10.0.0.12";
    const node = {
      ADDRESS: "10.0.0.11",
      DATA_ADDRESS: "10.0.0.11",
      OWNER: MINE,
      DATA_PORT: "4789",
      OTHERS: OTHER,
    };
    const refused = `echo "* connect to ${OTHER} port 2377 failed: Connection refused"; exit 7`;
    const changes = (
      state: string,
      {
        verb = "update",
        owner = MINE,
        curl = refused,
        variables = {} as Record<string, string>,
        raft = true,
      } = {},
    ) => {
      rmSync(data, { recursive: true, force: true });
      mkdirSync(join(data, "dockernet-swarm"), { recursive: true });
      if (raft) mkdirSync(join(data, "swarm/raft"), { recursive: true });
      writeFileSync(join(data, "dockernet-swarm/owner"), `${owner}\n`);
      const docker = `case "$*" in
        *DockerRootDir*) echo ${data} ;; *LiveRestore*) echo false ;; *ClusterStore*) ;;
        *LocalNodeState*) if [ -e ${data}/left ]; then echo inactive; else echo '${state}'; fi ;;
        *"swarm leave"*) touch ${data}/left ;; *Cluster*) echo c1 ;; *) echo x ;; esac`;
      const { status, changed } = run(
        "swarm/cluster/node.sh",
        verb,
        { ...node, ...variables },
        { docker, curl },
      );
      return {
        ok: status === 0,
        changed: changed.map((line) => line.split(" ").slice(0, 2).join(" ")),
      };
    };

    it("run `swarm init` only if the node is inactive, and change nothing in any other state", () => {
      for (const state of ["error", "locked", "pending", ""]) {
        assert.deepEqual(changes(state), { ok: false, changed: [] }, state);
      }
      assert.deepEqual(changes("active"), { ok: true, changed: [] });
      assert.deepEqual(changes("inactive"), { ok: true, changed: ["swarm init"] });
    });

    it("advise only the unlock on a locked manager, and change nothing", () => {
      const docker = `case "$*" in
        *DockerRootDir*) echo ${data} ;; *LocalNodeState*) echo locked ;; node*) exit 1 ;; esac`;
      const curl = `case "$*" in */info) echo '{"LocalNodeState":"locked"}' ;; *) exit 22 ;; esac`;
      const variables = {
        ...node,
        NAME: "demo",
        LABELS,
        CLUSTER: "c1",
        ENCRYPTED: "false",
        NODES: "n1 a manager active",
      };
      mkdirSync(join(data, "dockernet-swarm"), { recursive: true });
      writeFileSync(join(data, "dockernet-swarm/owner"), MINE);
      for (const [file, ...verbs] of [
        ["swarm/cluster/node.sh", "holds", "update", "down"],
        ["swarm/cluster/roles.sh", "holds", "update"],
        ["swarm/network/network.sh", "holds", "update", "down"],
      ] as const) {
        for (const verb of verbs) {
          const { status, stderr, changed } = run(file, verb, variables, { docker, curl });
          const advice = stderr.match(/docker swarm \w+/g);
          assert.deepEqual(
            [status, advice, changed],
            [1, ["docker swarm unlock"], []],
            `${file} ${verb}`,
          );
        }
      }
    });

    it("retry `swarm leave` and remove leftover tasks after a timeout, but not after other errors", () => {
      const leaves = (error: string) => {
        rmSync(data, { recursive: true, force: true });
        mkdirSync(join(data, "dockernet-swarm"), { recursive: true });
        const docker = `case "$*" in
          *DockerRootDir*) echo ${data} ;; *NodeID*) echo n1 ;; ps*node.id=n1) echo task1 ;;
          *LocalNodeState*) if [ -e ${data}/asked ]; then echo inactive; else echo active; fi ;;
          *"swarm leave"*) [ -e ${data}/asked ] || { touch ${data}/asked; echo '${error}' >&2; exit 1; } ;; esac`;
        const { status, stderr, changed } = run("swarm/cluster/node.sh", "down", node, { docker });
        assert.equal(status, 0, stderr);
        return changed.filter((line) => !line.startsWith("network"));
      };
      const leave = "swarm leave --force";
      assert.deepEqual(leaves("context deadline exceeded"), [leave, leave, "rm --force task1"]);
      assert.deepEqual(leaves("This node is not part of a swarm"), [leave]);
    });

    it("keep a manager with a quorum in its swarm if the services cannot be listed", () => {
      rmSync(data, { recursive: true, force: true });
      mkdirSync(join(data, "dockernet-swarm"), { recursive: true });
      const docker = `case "$*" in
        *DockerRootDir*) echo ${data} ;; *LocalNodeState*) echo active ;;
        *Swarm.Cluster*) echo c1 ;; "service ls"*) exit 1 ;; esac`;
      const { status, changed } = run("swarm/cluster/node.sh", "down", node, { docker });
      assert.deepEqual([status, changed], [3, []]);
    });

    it("start only containers that have a restart policy and failed to attach to a network", () => {
      const script = readScript(
        pathToFileURL(join(PROJECT, "components/swarm/cluster/reattach.sh")),
      );
      const commands = (state: string, code = 0) => {
        writeFileSync(log, "");
        program(
          "docker",
          `case $1 in ps) echo c ;; container) echo '${state}' ;; *) echo $1 >>${log}; exit ${code} ;; esac`,
        );
        sh(script);
        return readFileSync(log, "utf8").split("\n").filter(Boolean);
      };
      assert.deepEqual(commands("exited unless-stopped attaching to network failed"), [
        "start",
        "restart",
      ]);
      assert.deepEqual(commands("exited always Could not attach to network demo"), ["start"]);
      assert.equal(commands("exited always Could not attach to network demo", 1).length, 20);
      for (const state of [
        "no attaching to network failed",
        "unless-stopped ",
        "always port is already allocated",
      ]) {
        assert.deepEqual(commands(`exited ${state}`), [], state);
      }
    });

    it("start a container after an unlock and an election, however long both take", () => {
      const script = readScript(
        pathToFileURL(join(PROJECT, "components/swarm/cluster/reattach.sh")),
      );
      writeFileSync(log, "");
      program(
        "docker",
        `case $1-$(grep -c info ${log}) in
        ps-*) echo c ;; container-*) echo exited always invalid cluster node while attaching to network ;;
        info-? | info-[12]?) echo locked ;; info-[345]?) echo pending ;; info-*) echo active ;; esac
        echo $1 >>${log}`,
      );
      sh(script);
      assert.match(readFileSync(log, "utf8"), /container\n(info\n){61}start\n$/);
    });

    it("do not leave a swarm that is not yet in the Pulumi state when the first up fails", () => {
      assert.deepEqual(changes("pending", { verb: "up" }), { ok: false, changed: [] });
      const variables = { JOIN: OTHER, TOKEN: "t", CLUSTER: "c2" };
      assert.deepEqual(changes("active", { verb: "up", variables }), { ok: false, changed: [] });
    });

    it("create no swarm on update while another manager is unreachable or listens on port 2377", () => {
      const curl = `echo "* connect to ${OTHER} port 2377 failed: No route to host"; exit 7`;
      assert.deepEqual(changes("inactive", { curl }), { ok: false, changed: [] });
      assert.deepEqual(changes("inactive", { curl: "exit 28" }), { ok: false, changed: [] });
      assert.deepEqual(changes("inactive", { curl: "exit 0" }), { ok: false, changed: [] });
      assert.deepEqual(changes("inactive", { curl, verb: "up" }), {
        ok: true,
        changed: ["swarm init"],
      });
    });

    it("create no swarm in a new step while a recorded manager is unreachable", () =>
      assert.deepEqual(changes("inactive", { curl: "exit 28", verb: "up 1" }), {
        ok: false,
        changed: [],
      }));

    it("never leave another environment's swarm, and refuse to move a manager to another swarm", () => {
      assert.deepEqual(changes("active", { owner: "dockernet/other" }), { ok: false, changed: [] });
      assert.deepEqual(changes("active", { owner: "dockernet/other", verb: "down" }), {
        ok: true,
        changed: [],
      });
      const joins = { JOIN: OTHER, TOKEN: "t", CLUSTER: "c1" };
      assert.deepEqual(changes("active", { variables: joins }), { ok: true, changed: [] });
      assert.deepEqual(changes("active", { variables: { ...joins, CLUSTER: "c2" } }), {
        ok: false,
        changed: [],
      });
    });
  });

  it("do not remove a service that is not yet in the Pulumi state when the first up fails", () => {
    const variables = {
      NAME: "web",
      OWNER: MINE,
      CLUSTER: "c1",
      SPEC: "{}",
      WITHIN: "1",
      STAY: "1",
      DELAY: "0",
    };
    const programs = { docker: `echo 1 id ${MINE}`, curl: "echo '[]'" };
    const { status, changed } = run("swarm/service/service.sh", "up", variables, programs);
    assert.deepEqual([status, changed], [1, []]);
  });

  it("report a VM's disk as damaged if qemu-img finds corruption, but not if qemu-img cannot run", () => {
    mkdirSync(join(folder, "vm"));
    for (const file of ["disk.qcow2", "disk.raw", "vmlinuz", "initrd", "arguments", "settings.tar"])
      writeFileSync(join(folder, "vm", file), "x");
    const script = `cd ${PROJECT}/components/practice/vm; . ./machines.sh; . ./health.sh; VMS=${folder} NAME=vm; machine_state`;
    for (const [code, said, expected] of [
      [0, "", "stopped"],
      [2, "ERROR refcount block 0 is outside image", "damaged"],
      [1, "Could not open 'disk.qcow2': Image is not in qcow2 format", "damaged"],
      [1, "Could not open 'disk.qcow2': qcow2 header too short", "damaged"],
      [1, "Could not open 'disk.qcow2': Too many open files", "stopped"],
      [127, "qemu-img: not found", "stopped"],
      [137, "", "stopped"],
    ]) {
      program("qemu-img", `echo "${said}" >&2; exit ${code}`);
      assert.equal(sh(script).stdout.split(" ")[0], expected, `${code} ${said}`);
    }
  });

  it("restart only containers that exited during the engine's start, and none if the start time is unknown", () => {
    const ago = (seconds: number) => new Date(Date.now() - seconds * 1000);
    const exited = { now: ago(5), long: ago(500) };
    const lines = Object.entries(exited).map(
      ([id, time]) => `${id} unless-stopped ${time.toISOString()}`,
    );
    const script = readScript(pathToFileURL(join(PROJECT, "components/overlay/engine/started.sh")));
    const started = (journal: string) => {
      writeFileSync(log, "");
      program("journalctl", `case "$*" in *short-unix*) printf '${journal}' ;; esac`);
      program(
        "docker",
        `case $1 in ps) echo now long ;; inspect) echo '${lines.join("\n")}' ;; *) echo "$*" >>${log} ;; esac`,
      );
      sh(script, { env: { INVOCATION_ID: "1" } });
      return readFileSync(log, "utf8");
    };
    assert.equal(started(`${ago(10).getTime() / 1000} host dockerd: starts\\n`), "start now\n");
    assert.equal(started(""), "");
  });

  it("refuse an etcd unit of another environment, and etcd data with another cluster's token", () => {
    const unit = join(folder, "unit");
    const data = join(folder, "private");
    writeFileSync(unit, "# Owner: dockernet/other\n");
    mkdirSync(data);
    writeFileSync(join(data, "token"), "theirs\n");
    const script = readScript(pathToFileURL(join(PROJECT, "components/etcd/scripts/member.sh")));
    const check = (OWNER: string, TOKEN: string, kept: string) => {
      const places = `STATE=${folder}/none PRIVATE=${kept} UNIT_FILE=${unit}`;
      const input = `${assignments({ NAME: "a", TOKEN, OWNER })}\n${script}\n${places}\ncheck_data`;
      return sh(input).status;
    };
    assert.deepEqual([check(MINE, "", "/none"), check("dockernet/other", "", "/none")], [1, 0]);
    assert.deepEqual(
      [check("dockernet/other", "ours", data), check("dockernet/other", "theirs", data)],
      [1, 0],
    );
  });

  it("remove a docker_gwbridge created after setup once it is unused, but never a pre-existing one", () => {
    const older = "a1";
    const own = "b2";
    program(
      "docker",
      `case "$*" in *ls*) cat ${folder}/ids ;; *inspect*) cat ${folder}/bridge ;; *) echo "$*" >>${log} ;; esac`,
    );
    const script = `cd ${PROJECT}/components/overlay/engine; . ./gwbridge.sh
      LEFTOVER_GWBRIDGE=${folder}/left STATE=${folder}/gwbridge
      has() { echo "$1" | tr ' ' '\\n' >${folder}/ids; echo "$2" >${folder}/bridge; }
      begin() { mkdir $STATE; record_existing_networks; }
      end() { remove_gwbridge; rm -r $STATE; }
      has ${older} ""; begin
      has "${older} ${own}" "${own} 1"; end; begin
      has "${older} ${own}" "${own} 0"; end
      echo older >>${log}
      has ${older} "${older} 0"; begin; end`;
    writeFileSync(log, "");
    sh(script);
    assert.equal(readFileSync(log, "utf8"), "network rm docker_gwbridge\nolder\n");
  });
});
