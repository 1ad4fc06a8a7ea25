import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  existsSync,
  globSync,
  lstatSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { hasProbe } from "../../../../../components/host/script/step.ts";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { shellScript } from "../../../../../components/internal/shell/facts.ts";
import {
  assignments,
  readScript,
  withoutComments,
} from "../../../../../components/internal/shell/scriptText.ts";
import { PROJECT } from "../../../../../toolchain/environment.ts";
import { fakePrograms } from "../../../fakes.ts";

const SHARED = ["prelude", "look", "owned", "engineObjects"].map(
  (name) => `components/host/library/${name}.sh`,
);
const urlOf = (file: string) => pathToFileURL(join(PROJECT, file));
const textOf = (file: string) => readFileSync(join(PROJECT, file), "utf8");
const functionsOf = (text: string) =>
  [...text.matchAll(/^([a-z_]+)\(\)/gm)].map(([, name = ""]) => name);
const VERBS = "components/host/script/verbs.sh";
/** The line that readScript puts at the top of every script. */
const ECHO = `echo() { printf '%s\\n' "$*"; }\n`;
const includesOf = (file: string) =>
  [...textOf(file).matchAll(/^\. (\.\S+)$/gm)].map(([, path = ""]) => join(file, "..", path));
const included = new Set(
  globSync("{components,lab}/**/*.sh", { cwd: PROJECT }).flatMap(includesOf),
);
/** The shell scripts in components/ and lab/, except the scripts that other scripts include. */
const scripts = ["components", "lab"]
  .flatMap((folder) =>
    readdirSync(join(PROJECT, folder), { recursive: true, encoding: "utf8" }).map((file) =>
      join(folder, file),
    ),
  )
  .filter((file) => file.endsWith(".sh"))
  .filter((file) => !included.has(file))
  .filter((file) => file !== VERBS);

describe("shell scripts, as assembled for a host", () => {
  const { folder, program, sh } = fakePrograms();
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return pathToFileURL(join(folder, name));
  };
  const run = (script: URL, call: string, variables: Record<string, string> = {}) =>
    sh(`${assignments(variables)}\n${readScript(script)}\n${call}\n`);

  it("have relative includes inlined recursively, and the includes' shellcheck directives removed", () => {
    file("inner.sh", "inner() { :; }\n\n");
    file("outer.sh", "# shellcheck source-path=any\n. ./inner.sh\nouter() { :; }\n");
    const script = file(
      "script.sh",
      '# Head.\n. ./outer.sh\n\n. "$root/other.sh"\n. /etc/os-release\n',
    );
    assert.equal(
      readScript(script),
      `${ECHO}# Head.\ninner() { :; }\nouter() { :; }\n\n. "$root/other.sh"\n. /etc/os-release\n`,
    );
  });

  it("define an echo that prints backslashes and a leading -n unchanged", () => {
    const value = '-n \\.\\c\\n"';
    assert.equal(
      run(file("echo.sh", ""), 'echo "$VALUE" "$VALUE"', { VALUE: value }).stdout,
      `${value} ${value}\n`,
    );
  });

  it("cannot be read if an included file does not exist", () => {
    assert.throws(() => readScript(file("broken.sh", ". ./absent.sh\n")), /ENOENT.*absent\.sh/);
  });

  it("get their variables sorted by name and single-quoted", () => {
    assert.equal(assignments({ B: "it's", A: "$(1)" }), "A='$(1)'\nB='it'\\''s'");
  });

  it("all pass `sh -n`, and include every shared function that they call", () => {
    assert.ok(scripts.length > 20, scripts.join());
    const shared = SHARED.flatMap((each) => functionsOf(textOf(each)));
    for (const each of scripts) {
      const text = readScript(urlOf(each));
      const { status, stderr } = spawnSync("sh", ["-n"], {
        input: withVerbs(text),
        encoding: "utf8",
      });
      assert.equal(status, 0, `${each}: ${stderr}`);
      const code = text.replaceAll(/^\s*#.*$/gm, "");
      const called = shared.filter((name) =>
        new RegExp(`(^|[;|&(] *|{ +|\\$\\()${name}\\b(?![(=])`, "m").test(code),
      );
      assert.deepEqual(
        called.filter((name) => !functionsOf(text).includes(name)),
        [],
        each,
      );
    }
  });

  it("are sent without comments and empty lines, but with the same code", () => {
    const minified = (input: string) => {
      const { status, stdout, stderr } = spawnSync("shfmt", ["-ln", "posix", "-mn"], {
        input,
        encoding: "utf8",
      });
      assert.equal(status, 0, stderr);
      // Ignore whitespace and semicolons, because shfmt leaves a line break in place of a comment.
      return stdout.replaceAll(/[\s;]+/g, "");
    };
    for (const each of scripts) {
      const text = readScript(urlOf(each));
      const sent = withVerbs(withoutComments(text));
      assert.ok(sent.length < 0.9 * (text.length + readScript(urlOf(VERBS)).length), each);
      assert.ok(
        minified(sent) === minified(`${text}\n${readScript(urlOf(VERBS)).slice(ECHO.length)}`),
        each,
      );
    }
  });

  it("have a drift probe only if their code, and not a comment line, calls `drifted` or `lost`", () => {
    assert.equal(hasProbe('holds() {\n  [ -e file ] || lost "the file is gone"\n}\n'), true);
    assert.equal(hasProbe("# A lost lock is taken again.\nholds() {\n  touch lock\n}\n"), false);
    assert.equal(hasProbe("holds() {\n  # The clock has drifted by now.\n  true\n}\n"), false);
  });

  it("define no function twice, and redefine no function of verbs.sh", () => {
    for (const each of scripts) {
      const text = readScript(urlOf(each));
      // The scripts that identify a VM run before any `HostScript`, and share token.sh with verbs.sh.
      const all = functionsOf(each.includes("/serials/") ? text : withVerbs(text));
      assert.deepEqual(
        all.filter((name, index) => all.indexOf(name) < index),
        [],
        each,
      );
    }
  });

  it("print `SUBJECT: reason` when they refuse, and exit with 1 or the given code", () => {
    const prelude = urlOf("components/host/library/prelude.sh");
    const refused = (call: string) => run(prelude, call, { SUBJECT: "thing web" });
    assert.deepEqual(refused('refuse "port 80 is taken"'), {
      status: 1,
      stdout: "",
      stderr: "thing web: port 80 is taken\n",
    });
    assert.equal(refused('refuse "the engine does not answer" 3').status, 3);
    assert.equal(
      refused("require_program no-such-program its-package").stderr,
      "thing web: the program no-such-program is missing (package its-package)\n",
    );
    assert.equal(refused("require_program sh dash").status, 0);
  });

  it("treat two settings files as equal if the files differ only in comments", () => {
    const [one = "", two = "", three = ""] = [
      "# Owner: a\nx",
      "# Owner: b\nx",
      "# Owner: a\ny",
    ].map((text, index) => {
      file(`settings-${index}`, `${text}\n`);
      return join(folder, `settings-${index}`);
    });
    const prelude = urlOf("components/host/library/prelude.sh");
    const same = (a: string, b: string) => run(prelude, `same_settings ${a} ${b}`).status === 0;
    assert.deepEqual(
      [same(one, two), same(one, three), same(one, join(folder, "absent"))],
      [true, false, false],
    );
  });

  it("report each check as passed, failed or unknown with the verb `look`", () => {
    const script = file(
      "look.sh",
      `${textOf("components/host/library/look.sh")}
check_good() { echo noise; }
check_bad() { echo "first" >&2; echo "last" >&2; exit 1; }
check_mute() { return 1; }
check_cut() { text=$(false) && echo "$text"; false; echo "never reached" >&2; }
check_unknown() { echo "no lists" >&2; exit 3; }
`,
    );
    const silent = "a command failed without a message, exit code 1";
    assert.equal(
      run(script, "look good bad mute cut unknown", { LOOK_SEC: "6" }).stdout,
      `check.good\ncheck.bad last\ncheck.mute ${silent}\ncheck.cut ${silent}\nunseen.unknown no lists\n`,
    );
    assert.match(run(script, "look good").stderr, /LOOK_SEC/);
  });

  it("print the exit code if a command fails without a message", () => {
    const script = "check() { :; }\nup() { text=$(false); }\ndown() { :; }";
    const { status, stderr } = sh(withVerbs(script), { verb: "up" });
    assert.equal(status, 1);
    assert.match(stderr, /exit code 1/);
  });

  it("read the cluster store from the engine's /info API, not from `docker info`", () => {
    const shown = (answer: string, version = "20.10.24") => {
      program(
        "docker",
        `if [ "$1" = version ]; then echo ${version}; else [ "$*" = "system dial-stdio" ] && grep -q "GET /info" && printf '%s' '${answer}'; fi`,
      );
      const { status, stdout } = run(
        urlOf("components/host/library/shown.sh"),
        "print_cluster_store",
      );
      return status === 0 ? stdout : undefined;
    };
    const store = '"ClusterStore":"etcd://a:1","ClusterAdvertise":"b:2",';
    assert.equal(
      shown(`HTTP/1.0 200 OK\r\n\r\n{"ServerVersion":"20.10.24",${store}"Labels":[]}`),
      "etcd://a:1 b:2\n",
    );
    assert.equal(shown('{"ServerVersion":"20.10.24","Labels":["\\"ClusterStore\\":"]}'), "");
    assert.equal(shown('{"message":"it is shutting down"}'), undefined);
    assert.equal(shown('{"message":"context canceled"}', "26.1.5+dfsg1"), "");
    assert.equal(shown("", ""), undefined);
  });

  it("refuse an engine that is too new for cluster stores, and query it within LOOK_SEC", () => {
    program("docker", "echo 28.0.0 1.48");
    program("timeout", `echo "$1" >>${folder}/limits\nshift\nexec "$@"`);
    const look = {
      script: urlOf("components/overlay/engine/engine.sh"),
      variables: { LOOK_SEC: "6" },
      call: "look engine",
    };
    const { stdout } = sh(shellScript([look]));
    assert.match(stdout, /^check\.engine .* 28\.0\.0\b.*\n$/);
    assert.equal(readFileSync(join(folder, "limits"), "utf8"), "6\n");
  });

  it("list the interfaces that have an owner mark, and claim one only if the mark matches exactly", () => {
    const line = (name: string, alias: string) =>
      `7: ${name}@if2: <UP> mtu 1500 \\    link/ether 02:00:00:00:00:01 \\    alias ${alias}`;
    const veths = `cat <<'END'\n${line("veth-a", "dockernet/mine")}\n${line("veth-b", "dockernet/mine ")}\nEND`;
    const taps = `cat <<'END'\n${line("vm-a", "dockernet/mine").replace("@if2", "")}\nEND`;
    program("ip", `case "$*" in *veth) ${veths}\n;; *tun) ${taps}\n;; esac`);
    assert.equal(
      run(urlOf("lab/operate/orphans/interface.sh"), "owned").stdout,
      "interface\tveth-a\tdockernet/mine\ninterface\tveth-b\tdockernet/mine \ninterface\tvm-a\tdockernet/mine\n",
    );
    const own = { NAME: "veth-a", OWNER: "dockernet/mine" };
    program("ip", `cat <<'END'\n${line("veth-a", "dockernet/mine")}\nEND`);
    assert.equal(run(urlOf("lab/operate/orphans/interface.sh"), "ours", own).status, 0);
    assert.equal(
      run(urlOf("lab/operate/orphans/interface.sh"), "ours", { ...own, OWNER: "dockernet/min" })
        .status,
      1,
    );
  });

  it("list all owners of an object whose parts have different owner marks, and `-` for no mark", () => {
    const owned = urlOf("components/host/library/owned.sh");
    assert.equal(
      run(
        owned,
        `print_owned_object kind name "$(join_owner_marks 'b\na\nb')"; print_owned_object kind other ''`,
      ).stdout,
      "kind\tname\ta,b\n",
    );
    const unit = join(folder, "unit");
    writeFileSync(unit, "# Owner: dockernet/mine\n[Service]\n");
    assert.equal(
      run(
        owned,
        `print_file_owner ${unit}; print_file_owner ${folder}/absent; print_folder_owner ${folder}`,
      ).stdout,
      "dockernet/mine\n-\n-\n",
    );
  });

  it("wait and retry while another process holds apt's lock, as on a freshly booted host", () => {
    const lock = "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 9 (apt-get)";
    program(
      "apt-get",
      `[ -e ${folder}/waited ] || { touch ${folder}/waited; echo '${lock}' >&2; exit 100; }`,
    );
    const { status, stderr } = run(urlOf("components/etcd/scripts/install.sh"), "apt_get update");
    rmSync(join(folder, "apt-get"));
    assert.equal(status, 0);
    assert.match(stderr, /waits .*: Could not get lock/);
  });

  it("update apt's lists for etcd's check only under the lock that an installation of Docker holds", () => {
    const fakes = fakePrograms();
    const script = readScript(urlOf("components/etcd/scripts/install.sh"));
    const host = `flock() { echo lock; }; apt_get() { echo "$1"; has_package=yes; }
      print_apt_candidate() { [ -z "$has_package" ] || echo 3.5.16; }
      has_apt() { :; }; await_cloud_init() { :; }`;
    const onBareHost = script.replaceAll("/usr/bin/etcd", "/absent/etcd");
    const { stdout } = fakes.sh(
      `V2=yes\n${onBareHost}\n${host}\ncheck_package; echo "$wanted_version"`,
    );
    assert.equal(stdout, "lock\nupdate\n3.5.16\n");
  });

  it("give up on apt's lock after ten minutes, and say why they wait while the verb's output is held back", () => {
    const script = readScript(urlOf("components/host/library/packages.sh"));
    const host = `now=0; date() { echo $now; }; sleep() { now=$((now + 60)); }
      refuse() { echo "refused at $now"; exit; }`;
    const fakes = fakePrograms();
    fakes.program("apt-get", "echo 'E: Could not get lock, held by unattended-upgr' >&2; exit 100");
    fakes.program("step", `${script}\n${host}\n(apt_get update) 2>/dev/null; exit`);
    assert.match(fakes.sh("step 2>&1 | cat").stdout, /^.*unattended-upgr\nrefused at 600\n$/);
  });

  it("count only dockerd threads in deleted namespaces as stray, wherever the main thread is", () => {
    for (const [threads, count] of [
      ["2 1 1 1", 0],
      ["2 1 1 3", 1],
      ["3 1 1", 1],
      ["", 0],
    ]) {
      const ofThreads = `for each in ${threads}; do echo "net:[$each]"; done`;
      const host = `stat() { case $4 in /proc/*) ${ofThreads} ;; *) echo 'net:[2]' ;; esac; }`;
      assert.equal(
        run(urlOf("components/overlay/engine/strays.sh"), `${host}; print_stray_thread_count 1`)
          .stdout,
        `${count}\n`,
      );
    }
  });

  it("count no thread as stray if stat fails because the engine has never run a container", () => {
    program("stat", 'readlink "/proc/$PPID/ns/net"; exit 1');
    const strays = run(
      urlOf("components/overlay/engine/strays.sh"),
      'set -e; count=$(print_stray_thread_count $$); echo "$count"',
    );
    rmSync(join(folder, "stat"));
    assert.deepEqual([strays.status, strays.stdout], [0, "0\n"]);
  });

  it("let containers rejoin an overlay network only once the restarted engine gossips", () => {
    const settle = (gossipsAfterSleeps: number) => {
      const host = `slept=0
        sleep() { slept=$((slept + 1)); }
        ss() { [ "$slept" -lt ${gossipsAfterSleeps} ] || echo LISTEN; }
        is_restart_due() { :; }
        restart_engine() { :; }`;
      const script = urlOf("components/overlay/network/settled.sh");
      const { status, stdout } = run(
        script,
        `${host}; restart_engine_if_thread_is_stuck && echo "$slept"`,
        { NAME: "demo" },
      );
      return [status, stdout];
    };
    assert.deepEqual(settle(3), [0, "3\n"]);
    assert.deepEqual(settle(1_000), [1, ""]);
  });

  describe("restart.sh, which restarts an engine,", () => {
    const restart = urlOf("components/overlay/engine/restart.sh");

    it("waits while another script is using the engine", () => {
      const { stdout: inUse } = run(
        urlOf("components/host/library/engineInUse.sh"),
        'echo "$ENGINE_IN_USE"',
      );
      const load = `{ ${inUse}\necho; sleep 0.3; echo loaded >&2; }`;
      const { stderr } = run(
        restart,
        `${load} | { read -r _; lock_engine_for_restart 2>/dev/null; echo restarted >&2; }`,
      );
      assert.equal(stderr, "loaded\nrestarted\n");
    });

    const settings = (text: string | undefined, value = "true") => {
      const path = join(folder, "daemon.json");
      rmSync(path, { force: true });
      if (text !== undefined) writeFileSync(path, text);
      const { status, stdout } = run(restart, `print_settings_with_live_restore ${value} ${path}`);
      return status === 0 ? JSON.parse(stdout) : undefined;
    };

    it("adds live-restore to daemon.json, and keeps all existing settings", () => {
      for (const empty of [undefined, "", " \n", "{ }\n"])
        assert.deepEqual(settings(empty), { "live-restore": true }, empty);
      const own = {
        "log-opts": { tag: '{{.Name}} "é" \\' },
        dns: ["10.0.0.1"],
        debug: false,
        mtu: 1400,
      };
      assert.deepEqual(settings(JSON.stringify(own)), { ...own, "live-restore": true });
      assert.deepEqual(settings(JSON.stringify(own, null, 4), "false"), {
        ...own,
        "live-restore": false,
      });
      const nested = { labels: ['"live-restore": true'], features: { "live-restore": true } };
      assert.deepEqual(settings(JSON.stringify(nested)), { ...nested, "live-restore": true });
    });

    it("enables live-restore temporarily, then restores daemon.json exactly, even a symlink", () => {
      const path = join(folder, "own.json");
      const link = join(folder, "daemon.json");
      const own = '{\n  "labels-regex": "^(app|team)\\\\.",\n\t"mtu": 1400 }';
      for (const text of [own, undefined]) {
        for (const each of [path, link]) rmSync(each, { force: true });
        if (text !== undefined) {
          writeFileSync(path, text, { mode: 0o640 });
          symlinkSync(path, link);
        }
        const engine = `print_cluster_store() { echo etcd://store; }; systemctl() { :; }; CONFIG=${link}`;
        const { stdout } = run(
          restart,
          `${engine}; enable_live_restore; cat "$CONFIG"; restore_config`,
        );
        assert.deepEqual(JSON.parse(stdout), { ...JSON.parse(text ?? "{}"), "live-restore": true });
        assert.equal(existsSync(`${link}.dockernet`), false);
        assert.equal(existsSync(link) ? readFileSync(link, "utf8") : undefined, text);
        assert.equal(lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink(), text && true);
      }
    });

    it("does not add live-restore if dockerd has the flag, because dockerd would then not start", () => {
      const engine = `systemctl() { echo "ExecStart={ argv[]=/usr/bin/dockerd --live-restore ; }"; }; CONFIG=${folder}/none.json`;
      assert.equal(run(restart, `${engine}; enable_live_restore`).status, 0);
      assert.equal(existsSync(join(folder, "none.json")), false);
    });

    it("leaves daemon.json alone if it already sets live-restore or is not a valid JSON object", () => {
      for (const text of [
        '{"live-restore":false}',
        '{"live-restore":true}',
        '{"debug":true,}',
        "[]",
        '"live-restore"',
      ])
        assert.equal(settings(text), undefined, text);
    });
  });
});
