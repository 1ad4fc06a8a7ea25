import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";

const SETUP = join(PROJECT, "lab", "setup.ts");

/**
 * A Node.js program that imitates an engine whose minimum API version is too new for the docker
 * command.
 */
const NEWER = `require("node:http").createServer(({ url }, response) => {
  response.writeHead(url.endsWith("/_ping") ? 200 : 400, { "Api-Version": "1.99" });
  response.end(JSON.stringify({ message: "client version 1.41 is too old. Minimum supported API version is 1.99" }));
}).listen("/run/docker.sock")`;

/**
 * Machines that the set-up must refuse. Each row has a description, a script that runs the set-up
 * (`$0`) in a private mount namespace, the script's environment variables, and the expected error.
 */
const REFUSALS: readonly (readonly [string, string, NodeJS.ProcessEnv, RegExp])[] = [
  [
    "no engine at DOCKER_HOST",
    'node "$0"',
    { DOCKER_HOST: "unix:///nowhere/docker.sock" },
    /^error: no Docker engine answers at unix:\/\/\/nowhere\/docker\.sock/,
  ],
  [
    "an engine that refuses DOCKER_API_VERSION",
    'node "$0"',
    { DOCKER_API_VERSION: "9.99" },
    /^error: .* refuses DOCKER_API_VERSION=9\.99: .*; unset DOCKER_API_VERSION/,
  ],
  [
    "an engine that is too new for the docker command, without starting a second engine",
    `mount -t tmpfs none /run; node -e '${NEWER}' & until [ -S /run/docker.sock ]; do sleep 0.1; done
     node "$0" || code=$?; kill $!; exit $code`,
    { DOCKER_HOST: "" },
    /^error: .*: client version 1\.41 is too old/,
  ],
  [
    "an engine without a docker command",
    `mount -t tmpfs none /mnt; for each in sh env node apt-get; do ln -s "$(command -v $each)" /mnt; done
     PATH=/mnt node "$0"`,
    { DOCKER_HOST: "" },
    /^error: .*docker .*missing.* unix:\/\/\/var\/run\/docker\.sock/,
  ],
  [
    "no engine, for a user who is not root",
    'mount -t tmpfs none /run; unshare --user node "$0"',
    { DOCKER_HOST: "" },
    /^error: no Docker engine .* root /,
  ],
];

function execute(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const { status, stdout, stderr } = spawnSync(command, args, {
    encoding: "utf8",
    env: { ...process.env, ...env },
  });
  return { status, stdout, stderr };
}

describe("the set-up on this machine", function () {
  this.timeout(60_000);

  it("installs nothing when it runs a second time", () => {
    const { status, stdout } = execute("node", [SETUP]);
    assert.equal(status, 0);
    const lines = stdout.trim().split("\n");
    assert.match(lines.pop() ?? "", /^set-up: done in [\d.]+ s$/);
    assert.ok(lines.length >= 4);
    for (const line of lines) assert.match(line, /^set-up: [^:]+: .+, already present$/);
  });

  it("makes the Pulumi state and its passphrase accessible only to their owner", () => {
    const mode = (path: string) =>
      (statSync(join(PROJECT, ".dockernet", path)).mode & 0o777).toString(8);
    assert.deepEqual([mode("."), mode("state"), mode("passphrase")], ["700", "700", "600"]);
  });

  for (const [what, script, env, said] of REFUSALS) {
    it(`exits with a one-line error for ${what}`, () => {
      const { status, stderr } = execute("unshare", ["--mount", "sh", "-euc", script, SETUP], env);
      assert.equal(status, 1);
      assert.match(stderr, said);
      assert.equal(stderr.trim().split("\n").length, 1);
    });
  }
});

describe("the `lab` command", function () {
  this.timeout(60_000);

  it("exits with 2 and prints its usage or an error for invalid arguments or an unknown environment", () => {
    const lab = (...args: string[]) => execute("node", [join(PROJECT, "lab", "lab.ts"), ...args]);
    const misused: readonly (readonly [readonly string[], RegExp])[] = [
      [[], /^Usage: lab \[options\] \[command\]/],
      [["verify"], /^error: missing required argument 'environment'$/m],
      [["prove", "basics"], /^error: unknown command 'prove'$/m],
      [["verify", "basics", "--xml"], /^error: unknown option '--xml'$/m],
    ];
    for (const [args, said] of misused) {
      const { status, stderr } = lab(...args);
      assert.equal(status, 2, args.join(" "));
      assert.match(stderr, said);
    }
    const { status, stderr } = lab("verify", "no-such-environment");
    assert.equal(status, 2);
    assert.match(stderr, /^error: .* no-such-environment .*\bpractice\b/m);
    assert.equal(lab("--help").status, 0);
  });
});
