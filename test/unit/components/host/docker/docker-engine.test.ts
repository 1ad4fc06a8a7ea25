import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sourceVariables } from "../../../../../components/etcd/args/settings.ts";
import {
  engineSourceProblem,
  engineVariables,
} from "../../../../../components/host/docker/source.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { naming } from "../../../../support/assertions.ts";
import { scratchFolder } from "../../../../support/workshop.ts";
import { fakePrograms } from "../../../fakes.ts";

const script = (path: string) =>
  readScript(new URL(`../../../../../components/${path}`, import.meta.url));
const ENGINE = script("host/docker/engine.sh");
const SPIES = ["install", "start", "remove"]
  .map((verb) => `${verb}_engine() { echo ${verb}; }`)
  .join("; ");

/** Creates a fake host with the given fake programs. The fake apt-get logs every call. */
function host(programs: Readonly<Record<string, string>> = {}) {
  const { program, sh, folder } = fakePrograms();
  const state = scratchFolder();
  const all = { "apt-get": 'echo "$*" >>"$0.log"', id: "echo 0", systemctl: "", ...programs };
  for (const [name, text] of Object.entries(all)) program(name, text);
  const log = join(folder, "apt-get.log");
  const paths = `ARCHIVE_HOME=${folder}/archive LINKS=${folder}/dockerd UNIT_FILE=${folder}/unit
    FILTER_FOLDER=${folder}/filter UNITS=${folder}`;
  return {
    state,
    /** Writes the state files that an installation creates before it installs any program. */
    begin(source: string) {
      writeFileSync(join(state, "owner"), "dockernet/mine");
      writeFileSync(join(state, "source"), source);
    },
    aptCalls: () => (existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : []),
    run: (verb: string, clusterStore = false) => {
      const variables = assignments({
        OWNER: "dockernet/mine",
        ...engineVariables({ clusterStore }),
      });
      return sh(
        `set -eu\n${variables}\n${ENGINE}\nSTATE=${state} LEDGER=${state}/ledger ${paths}\n${verb}`,
      );
    },
  };
}

describe("installing a missing Docker engine", () => {
  const source = (candidate: string, clusterStore: boolean) =>
    host({ "apt-cache": `echo "  Candidate: ${candidate}"` })
      .run("choose_source", clusterStore)
      .stdout.trim();

  it("uses the distribution's package if its version is suitable, and otherwise the archive", () => {
    const candidates = ["20.10.24+dfsg1-1", "1:26.1.5+dfsg1-9", "(none)"];
    assert.deepEqual(
      [true, false].map((clusterStore) => candidates.map((each) => source(each, clusterStore))),
      [
        ["package", "archive", "archive"],
        ["archive", "package", "archive"],
      ],
    );
  });

  it("waits for cloud-init before it calls apt", () => {
    const { run, aptCalls } = host({
      "cloud-init": 'echo "cloud-init $*" >>"$(dirname "$0")/apt-get.log"; exit 2',
    });
    assert.equal(run("update_apt_lists").status, 0);
    assert.deepEqual(aptCalls(), ["cloud-init status --wait", "-qq update"]);
  });

  it("refuses a kernel without xt_addrtype, but proceeds if the kernel config is unavailable", () => {
    const text = ENGINE.replaceAll(/\/var\/lib\/docker\b|\/sys\/module/g, scratchFolder()).replace(
      "/run/systemd/system",
      "/",
    );
    const check = (config: string) => {
      const { program, sh } = fakePrograms();
      program("apt-get", "");
      program("uname", "echo 6.12.0-el10");
      program("zcat", `echo '${config}'`);
      return sh(
        `set -eu\n${assignments(engineVariables({}))}\n${text}\nhas_engine() { false; }; check_install`,
      );
    };
    const option = "CONFIG_NETFILTER_XT_MATCH_ADDRTYPE";
    const refused = check(`# ${option} is not set`);
    assert.deepEqual([refused.status, check(`${option}=y`).status, check("").status], [1, 0, 0]);
    assert.match(refused.stderr, /xt_addrtype.*kernel-modules-extra-6\.12\.0-el10/);
  });

  it("requires a checksum for an unknown version, and version 20.10 for a cluster store", () => {
    for (const clusterStore of [true, false])
      assert.equal(engineSourceProblem({ clusterStore }), undefined);
    assert.match(engineSourceProblem({ archive: { version: "27.0.1" } }) ?? "", /SHA-256/);
    assert.match(
      engineSourceProblem({ clusterStore: true, archive: { version: "28.5.2" } }) ?? "",
      /20\.10/,
    );
  });
});

describe("a Docker engine that this stack has not installed", () => {
  it("is neither changed nor removed, whatever its version or owner", () => {
    for (const owner of [undefined, "dockernet/other"]) {
      const { run, state, aptCalls } = host({
        dockerd: "echo Docker version 26.1.5, build x",
        systemctl: "exit 1",
      });
      if (owner) writeFileSync(join(state, "owner"), owner);
      const { status, stdout, stderr } = run("check; up; down", true);
      assert.deepEqual([status, stdout], [0, "26.1.5\n"]);
      if (owner) naming(owner, "dockernet/mine")({ message: stderr });
      else assert.equal(stderr, "");
      assert.deepEqual([aptCalls(), existsSync(state)], [[], true]);
    }
  });

  for (const source of ["archive", "package"]) {
    it(`is left alone if it appeared after this stack's interrupted ${source} installation`, () => {
      const { run, state, begin } = host({
        dockerd: "echo Docker version 26.1.5, build x",
        "dpkg-query": "echo installed",
      });
      begin(source);
      const { status, stdout } = run(`${SPIES}; check; up; down`, true);
      assert.deepEqual([status, stdout, existsSync(state)], [0, "26.1.5\n", false]);
    });
  }
});

describe("the owner mark of a Docker engine, after a rename of the stack", () => {
  const CASES = [
    ["update", "dockernet/former", "dockernet/mine"],
    ["update", "dockernet/other", "dockernet/other"],
    ["up", "dockernet/former", "dockernet/former"],
  ] as const;
  for (const [verb, before, after] of CASES) {
    it(`is ${after} after the verb ${verb}, if it was ${before}`, () => {
      const { run, state, begin } = host({ dockerd: "" });
      begin("archive");
      writeFileSync(join(state, "owner"), before);
      const { status } = run(`${SPIES}; VERB=${verb} FORMER_OWNER=dockernet/former; check; up`);
      assert.deepEqual([status, readFileSync(join(state, "owner"), "utf8").trim()], [0, after]);
    });
  }
});

describe("a Docker engine that several stacks declare", () => {
  /** Runs steps such as `dev up`, after `dev` has installed the engine. Returns who removes it. */
  function removers(...steps: string[]) {
    const { run, state, begin } = host({ dockerd: "", docker: "", "dpkg-query": "echo installed" });
    begin("package");
    run('mkdir "$LEDGER"; add_to_ledger installed docker.io');
    writeFileSync(join(state, "owner"), "dev\n");
    writeFileSync(join(state, "complete"), "");
    return steps.filter((step) => {
      const [owner, verb, former = ""] = step.split(" ");
      const variables = `OWNER=${owner} VERB=${verb} FORMER_OWNER=${former}`;
      const spies = "existed() { :; }; start_engine() { :; }; remove_engine() { echo removed; }";
      const { status, stdout } = run(`${spies}; ${variables}; ${verb === "down" ? "down" : "up"}`);
      assert.equal(status, 0, step);
      return stdout.includes("removed");
    });
  }
  const STORIES = [
    ["prod up", "dev down", "prod down"],
    ["prod up", "prod down", "dev down"],
    ["prod up", "prod update", "test up", "dev down", "prod down", "test down"],
    ["prod up", "dev down", "dev up", "prod down", "dev down"],
    ["prod up", "live update prod", "dev down", "live down"],
    ["prod up", "dev down", "live update prod", "live down"],
  ];
  for (const steps of STORIES) {
    it(`is removed only by the last of: ${steps.join(", ")}`, () => {
      assert.deepEqual(removers(...steps), steps.slice(-1));
    });
  }

  it("has drifted for a stack that the list lacks, as after the host has lost its disk", () => {
    const { run, state, begin } = host({ dockerd: "", docker: "" });
    begin("package");
    writeFileSync(join(state, "owner"), "dev\n");
    const probe = () => run("drifted() { exit 9; }; OWNER=prod; holds").status;
    assert.equal(probe(), 9);
    assert.equal(run("OWNER=prod VERB=update; up").status, 0);
    assert.equal(probe(), 0);
  });
});

describe("a Docker engine that this stack has installed", () => {
  it("is in /usr/local, or in /usr/local/lib if an earlier release left a folder, symlink or unit", () => {
    const home = (left: string) => {
      const { sh, folder } = fakePrograms();
      const text = ENGINE.replaceAll(
        /(?<=[=" ])(?=\/usr\/local\/|\/usr\/bin\/docker|\/etc\/systemd)/g,
        folder,
      );
      const prepare = `cd ${folder}; mkdir -p usr/bin etc/systemd/system; old=$PWD/usr/local/lib/dockernet-engine`;
      return sh(`set -eu; ${prepare}; ${left}\n${text}\necho "$ARCHIVE_HOME"`)
        .stdout.trim()
        .replace(folder, "");
    };
    assert.equal(home(":"), "/usr/local/dockernet-engine");
    for (const left of [
      "mkdir -p $old",
      "ln -s $old/dockerd usr/bin",
      "echo ExecStart=$old/dockerd >etc/systemd/system/docker.service",
    ])
      assert.equal(home(left), "/usr/local/lib/dockernet-engine", left);
  });

  it("keeps the archive of an earlier release, also when a lost symlink is repaired", () => {
    const { run, state, begin } = host({ docker: "" });
    begin("archive");
    writeFileSync(join(state, "complete"), "");
    const unpacked = `mkdir "$ARCHIVE_HOME"; cd "$ARCHIVE_HOME"
      echo 'echo Docker version 28.5.2, build x' | tee docker >dockerd; chmod +x docker dockerd`;
    const stubs = "ensure_programs() { :; }; unpack_archive() { echo unpacked; }";
    const { status, stdout } = run(
      `${unpacked}; ${stubs}; install_archive; ${SPIES}; existed() { :; }; up`,
    );
    assert.deepEqual([status, stdout], [0, "start\n28.5.2\n"]);
    assert.equal(engineSourceProblem({ archive: { version: "28.5.2" } }), undefined);
  });

  it("has the bridge filter only in a version before 28", () => {
    const result = (version: string) =>
      host({ dockerd: `echo Docker version ${version}, build x` }).run(
        "remove_chain() { echo removed; }; ensure_chain() { echo written; exit; }; apply_filter",
      ).stdout;
    const versions = ["20.10.24+dfsg1", "27.5.1", "28.0.0", "29.10.2"];
    assert.deepEqual(versions.map(result), ["written\n", "written\n", "removed\n", "removed\n"]);
  });

  it("is kept on destroy, with its owner mark, if dpkg-query fails", () => {
    const { run, state, begin } = host({ dockerd: "", "dpkg-query": "exit 2" });
    begin("package");
    const { status, stdout } = run(`${SPIES}; down`);
    assert.deepEqual([status, stdout, existsSync(join(state, "owner"))], [3, "", true]);
  });

  it("is kept on destroy if `docker` fails to report whether the engine is in use", () => {
    const { run, state, begin, aptCalls } = host({
      dockerd: "",
      docker: "exit 1",
      "dpkg-query": "echo installed",
    });
    begin("package");
    run('mkdir "$LEDGER"; add_to_ledger installed docker.io');
    writeFileSync(join(state, "complete"), "");
    assert.equal(run("remove_engine() { echo removed; }; down").stdout, "");
    assert.deepEqual([aptCalls(), existsSync(join(state, "owner"))], [[], true]);
  });
});

describe("the launcher of an engine with a cluster store", () => {
  const launched = (version: string, path?: string) => {
    const { program, sh, folder } = fakePrograms();
    program(
      "dockerd",
      `[ "$1" != --version ] || set -- "Docker version ${version}, build x"; printf '%s\\n' "$@"`,
    );
    const command = `env A=b ${path ?? `${folder}/dockerd`} --cluster-store=x '--label=a b' --cluster-store-opt=y`;
    return sh(`set -- ${command}\n${script("overlay/engine/launch.sh")}`)
      .stdout.trim()
      .split("\n");
  };

  it("passes all options to dockerd if the version supports cluster stores or is unknown", () => {
    for (const version of ["20.10.24+dfsg1", "dev"])
      assert.deepEqual(launched(version), [
        "--cluster-store=x",
        "--label=a b",
        "--cluster-store-opt=y",
      ]);
  });

  it("drops the cluster store options for Docker 23 or later, even if dockerd has moved", () => {
    assert.deepEqual(launched("23.0.1"), ["--label=a b"]);
    assert.deepEqual(launched("28.5.2", "/missing/sbin/dockerd"), ["--label=a b"]);
  });
});

describe("the default installation source of etcd", () => {
  it("is the package on a host with apt, and the archive on a host without apt", () => {
    const choice = script("etcd/scripts/install.sh").replace("[ -x /usr/bin/etcd ]", "false");
    const source = (hasApt: boolean) => {
      const text = choice.replace(/^has_apt\(\).*/m, `has_apt() { ${hasApt}; }`);
      return fakePrograms().sh(
        `${assignments(sourceVariables(undefined))}\n${text}\necho "$SOURCE $VERSION"`,
      ).stdout;
    };
    assert.deepEqual([source(true), source(false)], ["package 3.5.37\n", "archive 3.5.37\n"]);
  });
});
