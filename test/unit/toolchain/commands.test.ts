import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { systemProblem } from "../../../components/internal/util/systemProblem.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { accountHome } from "../../../toolchain/home.ts";
import { stream, which } from "../../../toolchain/run.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a checkout's wrapper scripts pulumi.sh and lab.sh", () => {
  let checkout: string;
  let path: string;
  beforeEach(() => {
    checkout = realpathSync(scratchFolder());
    path = join(checkout, "path");
    for (const folder of ["toolchain", "path", "home"]) mkdirSync(join(checkout, folder));
    cpSync(join(PROJECT, "toolchain", "commands"), join(checkout, "toolchain", "commands"), {
      recursive: true,
    });
    for (const program of ["sh", "dirname", "id", "cut", "getent", "grep", "sed", "node"]) {
      symlinkSync(which(program) ?? "", join(path, program));
    }
  });

  /** Writes a fake `pulumi` into `folder` that prints the PULUMI_* variables under test. */
  const bringPulumi = (folder: string) => {
    const shown = [
      "PULUMI_HOME",
      "PULUMI_BACKEND_URL",
      "PULUMI_CONFIG_PASSPHRASE_FILE",
      "PULUMI_PARALLEL",
    ];
    const lines = shown.map((name) => `echo "${name}=\${${name}-}"`).join("\n");
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  };
  const setUp = () => {
    const own = join(checkout, ".dockernet");
    mkdirSync(own);
    writeFileSync(join(own, "passphrase"), "secret");
    const host = { PULUMI: join(path, "pulumi"), PATH: path, ORIGIN: "debian", HOME: "" };
    const lines = Object.entries(host).map(([key, value]) => `DOCKERNET_${key}='${value}'\n`);
    writeFileSync(join(own, "machine"), lines.join(""));
    bringPulumi(path);
  };
  const execute = (command: string, env: NodeJS.ProcessEnv = {}, verb = "version") => {
    // Point PULUMI_HOME at a scratch folder, which has no Pulumi login unless a test adds one.
    const own = { PATH: path, HOME: "/elsewhere", PULUMI_HOME: join(checkout, "home") };
    const script = join(checkout, "toolchain", "commands", command);
    const { status, stdout, stderr } = spawnSync("sh", [script, verb], {
      encoding: "utf8",
      env: { ...own, ...env },
    });
    return { status, stdout, stderr };
  };

  it("suggest npm start if the set-up has not run and no pulumi is on PATH", () => {
    // The `pulumi` in node_modules/.bin is the project's wrapper and must not count as a Pulumi
    // CLI.
    const bin = join(checkout, "node_modules", ".bin");
    mkdirSync(bin, { recursive: true });
    bringPulumi(bin);
    for (const command of ["pulumi.sh", "lab.sh"]) {
      const { status, stderr } = execute(command, { PATH: `${bin}:${path}` });
      assert.equal(status, 2);
      assert.match(stderr, /^error: .* PATH\b.* npm start/);
    }
  });

  it("work without the set-up if the user has a Pulumi CLI and a backend", () => {
    bringPulumi(path);
    const { status, stdout } = execute("pulumi.sh", { PULUMI_BACKEND_URL: "s3://states" });
    assert.equal(status, 0);
    assert.match(stdout, /^PULUMI_BACKEND_URL=s3:\/\/states$/m);
    const none = execute("pulumi.sh");
    assert.equal(none.status, 2);
    assert.match(none.stderr, /^error: no Pulumi backend/);
  });

  const plain = (fields: object) =>
    JSON.stringify({ ...fields, accessTokens: { "s3://states": "" } }, undefined, 4);
  const logins: readonly [
    what: string,
    credentials: string | undefined,
    NodeJS.ProcessEnv,
    isCheckout: boolean,
  ][] = [
    ["no credentials", undefined, {}, true],
    ["an empty credentials file", "", {}, true],
    ["credentials after a logout", plain({}), {}, true],
    ["an existing Pulumi login", plain({ current: "s3://states" }), {}, false],
    ["only PULUMI_ACCESS_TOKEN", undefined, { PULUMI_ACCESS_TOKEN: "token" }, false],
    ["encrypted credentials", '{"$pulumiSecureStore":1,"data":"AAAA"}', {}, false],
    ["damaged credentials", '{"curr', {}, false],
  ];
  for (const [what, credentials, env, isCheckout] of logins) {
    it(`with ${what}, ${isCheckout ? "use the checkout's backend" : "leave the backend to the CLI"}`, () => {
      setUp();
      if (credentials !== undefined)
        writeFileSync(join(checkout, "home", "credentials.json"), credentials);
      const url = /^PULUMI_BACKEND_URL=(.*)$/m.exec(execute("pulumi.sh", env).stdout)?.[1];
      assert.equal(url, isCheckout ? `file://${checkout}/.dockernet/state` : "");
    });
  }

  it("do not set the checkout's backend for pulumi login and pulumi logout", () => {
    setUp();
    for (const verb of ["login", "logout"])
      assert.match(execute("pulumi.sh", {}, verb).stdout, /^PULUMI_BACKEND_URL=$/m);
  });

  it("raise PULUMI_PARALLEL to 32 on a machine with few CPUs, unless the user set it", () => {
    setUp();
    const parallel = (processors: number, env: NodeJS.ProcessEnv = {}) => {
      writeFileSync(join(path, "nproc"), `#!/bin/sh\necho ${processors}\n`, { mode: 0o755 });
      return /^PULUMI_PARALLEL=(.*)$/m.exec(execute("pulumi.sh", env).stdout)?.[1];
    };
    assert.equal(parallel(2), "32");
    assert.equal(parallel(16), "", "Pulumi's own limit, which is higher there");
    assert.equal(parallel(2, { PULUMI_PARALLEL: "4" }), "4");
  });

  it("run the Node.js from node_modules that matches the CPU, not the node on PATH", () => {
    setUp();
    for (const [platform, script] of Object.entries({ arm64: "exit 126", x64: "echo packaged" })) {
      const bin = join(checkout, "node_modules", `node-linux-${platform}`, "bin");
      mkdirSync(bin, { recursive: true });
      writeFileSync(join(bin, "node"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    assert.equal(execute("lab.sh").stdout, "packaged\n");
  });

  it("blame a set-up from another machine if the recorded Pulumi CLI is missing", () => {
    setUp();
    rmSync(join(path, "pulumi"));
    assert.match(execute("lab.sh").stderr, /^error: .*Pulumi CLI .* another machine/);
  });

  it("default PULUMI_HOME to the account's home folder, not to $HOME, as Pulumi does", () => {
    setUp();
    assert.match(
      execute("pulumi.sh").stdout,
      new RegExp(`^PULUMI_HOME=${join(checkout, "home")}$`, "m"),
    );
    const { stdout } = execute("pulumi.sh", { PULUMI_HOME: "" });
    assert.match(stdout, new RegExp(`^PULUMI_HOME=${join(accountHome(), ".pulumi")}$`, "m"));
  });

  it("use the checkout's passphrase only if the user set none, not even an empty one", () => {
    setUp();
    const file = (env?: NodeJS.ProcessEnv) =>
      /^PULUMI_CONFIG_PASSPHRASE_FILE=(.*)$/m.exec(execute("pulumi.sh", env).stdout)?.[1];
    assert.equal(file(), join(checkout, ".dockernet", "passphrase"));
    assert.equal(file({ PULUMI_CONFIG_PASSPHRASE: "" }), "");
    assert.equal(file({ PULUMI_CONFIG_PASSPHRASE: "mine" }), "");
  });
});

describe("bootstrap.sh", () => {
  it("installs all npm packages once, even if the user's npm settings omit some", () => {
    const checkout = realpathSync(scratchFolder());
    mkdirSync(join(checkout, "toolchain"));
    for (const name of ["bootstrap.sh", "commands"]) {
      cpSync(join(PROJECT, "toolchain", name), join(checkout, "toolchain", name), {
        recursive: true,
      });
    }
    for (const name of ["needed", "dev"]) {
      mkdirSync(join(checkout, name));
      const bin = { [`${name}-command`]: "run.js" };
      writeFileSync(
        join(checkout, name, "package.json"),
        JSON.stringify({ name, version: "1.0.0", bin }),
      );
      writeFileSync(join(checkout, name, "run.js"), "");
    }
    const own = { name: "own", version: "1.0.0", dependencies: { needed: "file:needed" } };
    writeFileSync(
      join(checkout, "package.json"),
      JSON.stringify({ ...own, devDependencies: { dev: "file:dev" } }),
    );
    writeFileSync(join(checkout, "script.js"), "console.log(42)");
    const hostile = {
      NODE_ENV: "production",
      npm_config_omit: "dev",
      npm_config_bin_links: "false",
    };
    const npm = (...args: string[]) => spawnSync("npm", args, { cwd: checkout, encoding: "utf8" });
    npm("install", "--package-lock-only", "--offline", "--no-audit");
    const start = () =>
      spawnSync("sh", [join(checkout, "toolchain", "bootstrap.sh"), "script.js"], {
        encoding: "utf8",
        env: { ...process.env, ...hostile, npm_config_offline: "true" },
      });
    const first = start();
    assert.match(first.stdout, /npm packages installed in/, first.stderr);
    assert.ok(existsSync(join(checkout, "node_modules", ".bin", "dev-command")));
    assert.equal(start().stdout, "42\n");
    // If npm removes packages later, the next run of bootstrap.sh must install the packages again.
    npm("prune", "--omit=dev", "--offline", "--no-audit");
    assert.match(start().stdout, /installing the npm packages/);
  }).timeout(120_000);
});

describe("systemProblem", () => {
  it("explains a missing program, an unwritable file and a failed command, not a bug", async () => {
    const said = (work: () => unknown) =>
      Promise.resolve()
        .then(work)
        .then(() => undefined, systemProblem);
    assert.match(
      String(await said(() => stream("no-such-program", []))),
      /^.* no-such-program .*npm run setup$/,
    );
    assert.match(
      String(await said(() => writeFileSync("/nowhere/at/all", ""))),
      /^.* \/nowhere\/at\/all .*not exist$/,
    );
    assert.equal(
      await said(() => run("sh", ["-c", "echo no >&2; exit 1"])),
      "sh -c echo no >&2; exit 1 failed:\nno",
    );
    assert.equal(systemProblem(new TypeError("a defect")), undefined);
  });
});

describe("an outdated Node.js", () => {
  it("makes each entry point exit with code 2 and name the required version", () => {
    // Run the current Node.js binary, but make the binary report an older version.
    const old = 'Object.defineProperty(process.versions, "node", { value: "22.17.1" });';
    for (const file of ["lab/main.js", "lab/guard.js", "lab/backend.js", "lab/destroy.js"]) {
      const args = [
        "--input-type=module",
        "-e",
        `${old} await import(${JSON.stringify(join(PROJECT, file))})`,
      ];
      const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
      assert.equal(status, 2);
      assert.match(stderr, /^error: dockernet needs Node\.js 22\.18 or newer/);
    }
  });
});
