import assert from "node:assert/strict";
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { HostScript, type HostScriptArgs } from "../../../../../components/host/HostScript.ts";
import { runDriftProbe } from "../../../../../components/host/script/probe.ts";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { unframed } from "../../../../../components/internal/shell/frame.ts";
import { LOCAL_PREAMBLE } from "../../../../../components/internal/shell/scriptText.ts";
import { inputsOf, recordResources, resolved } from "../../../../support/stacks/registered.ts";
import { pathWithoutGnu } from "../../../../support/withoutGnu.ts";
import { fakePrograms } from "../../../fakes.ts";

const scriptOf = (path: string) => new URL(`../../../../../components/${path}`, import.meta.url);
const CERTIFICATES: HostScriptArgs = {
  script: scriptOf("etcd/certificates/certificates.sh"),
  variables: { MEMBERS: "one 10.0.0.1", ROTATION: "", DAYS: "1", TOKEN: "t" },
};
const KEY: HostScriptArgs = { script: scriptOf("host/key/generate.sh") };

/**
 * Returns a function that runs a HostScript's create command as the command provider would. The
 * command gets its own process group, so that its signals cannot reach the tests.
 */
async function creationOf(args: HostScriptArgs): Promise<() => SpawnSyncReturns<string>> {
  const seen = await recordResources();
  await resolved(new HostScript("thing", args).stdout);
  const { interpreter, create, stdin } = inputsOf(seen, "command:local:Command", "thing");
  const [shell = "", ...words] = [...(interpreter as string[]), String(create)];
  const options = { input: String(stdin), encoding: "utf8", detached: true } as const;
  return () => spawnSync(shell, words, options);
}

const created = async (args: HostScriptArgs) => (await creationOf(args))();

describe("a workstation without GNU tools", function () {
  this.timeout(30_000);
  const { PATH } = process.env;
  const without = pathWithoutGnu();
  let fakes: ReturnType<typeof fakePrograms>;
  beforeEach(() => {
    fakes = fakePrograms();
    process.env.PATH = [fakes.folder, without].join(delimiter);
  });
  afterEach(() => {
    process.env.PATH = PATH;
  });

  it("can create SSH keys, certificates, and the token and roster of an etcd cluster", async () => {
    const roster = { TEXT: "token t\nmember one a b c own" };
    const scripts: readonly (readonly [HostScriptArgs, RegExp])[] = [
      [KEY, /^ssh-ed25519 /m],
      [
        {
          script: scriptOf("host/key/file.sh"),
          variables: { FILE: join(fakes.folder, "key"), KEY: "k" },
        },
        /^\d+ 1\b/,
      ],
      [CERTIFICATES, /^member one 10.0.0.1 \S+ \S+$/m],
      [
        { script: scriptOf("etcd/scripts/creation.sh"), variables: { PREFIX: "p" } },
        /^p-[0-9a-f]{12}$/,
      ],
      [
        { script: scriptOf("etcd/scripts/record.sh"), variables: roster },
        /^member one a b c own$/m,
      ],
    ];
    for (const [args, expected] of scripts) {
      const { status, stdout, stderr } = await created(args);
      assert.deepEqual([status, stderr], [0, ""]);
      assert.match(unframed(stdout) ?? "", expected);
    }
  });

  it("can check the owner of a volume on the local engine", async () => {
    fakes.program("docker", "echo own/dev");
    const free = (OWNER: string) =>
      created({
        script: scriptOf("container/volume/free.sh"),
        variables: { NAME: "data", CONTAINER: "db", OWNER },
      });
    assert.deepEqual([(await free("own/dev")).status, (await free("own/other")).status], [0, 1]);
  });

  it("can run a drift probe", async () => {
    const { answer } = runDriftProbe({ slowness: 1 }, withVerbs("holds() { drifted gone; }"));
    assert.deepEqual(await answer, { kind: "drifted", reason: "gone" });
  });

  it("rolls back a creation that exceeds its time limit", async () => {
    const file = join(fakes.folder, "slow.sh");
    const FILE = join(fakes.folder, "undone");
    writeFileSync(file, 'check() { :; }\nup() { sleep 60; }\ndown() { : >"$FILE"; }\n');
    const { status } = await created({
      script: pathToFileURL(file),
      variables: { FILE },
      timeoutSec: 1,
    });
    assert.deepEqual([status, existsSync(FILE)], [124, true]);
  });

  it("gets a substitute for `timeout` with the same exit codes as GNU's", () => {
    const codes = {
      "9 sh -c 'exit 7'": 7,
      "--foreground 0.01 sleep 60": 124,
      "-s KILL 0.01s sleep 60": 137,
      "-s CONT -k 0.01 0.01 sleep 60": 137,
      "9 no-such-program": 127,
      "soon true": 125,
    };
    for (const [args, code] of Object.entries(codes)) {
      assert.equal(spawnSync("sh", ["-c", `${LOCAL_PREAMBLE}timeout ${args}`]).status, code, args);
    }
  });

  for (const [program, args] of [
    ["ssh-keygen", KEY],
    ["openssl", CERTIFICATES],
  ] as const) {
    it(`is left with no temporary key file if the script is terminated during ${program}`, async () => {
      // The mocks run the script too, so the program is replaced only afterwards.
      const create = await creationOf(args);
      const noted = join(fakes.folder, "noted");
      const ends = `echo key >"$file"; case $file in /*) echo "$file" ;; *) echo "$PWD/$file" ;; esac >${noted}; kill 0`;
      fakes.program(program, `for file; do case $file in */key | *.key) ${ends} ;; esac; done`);
      assert.notEqual(create().status, 0);
      assert.equal(existsSync(readFileSync(noted, "utf8").trim()), false);
    });
  }
});
