import assert from "node:assert/strict";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { type CommandFailure, run } from "../../../components/internal/util/run.ts";
import { CHECKOUT_DATA_FOLDER } from "../../../toolchain/environment.ts";
import { stateFile } from "../../../toolchain/fileBackend.ts";
import { naming } from "../../support/assertions.ts";
import { makeClone } from "../../support/clone.ts";
import { type PulumiCloud, servePulumiCloud } from "../../support/pulumiCloud.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../../support/workshop.ts";

/**
 * A small Pulumi program that stands in for the labs. The program declares one network with the
 * environment's labels, and a secret output that needs the passphrase.
 */
const PROGRAM = `import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
const stack = pulumi.getStack();
const labels = [{ label: "dockernet.project", value: "dockernet" }, { label: "dockernet.stack", value: stack }];
new docker.Network("network", { name: stack, labels });
export const secret = pulumi.secret("kept");
`;

interface Outcome {
  readonly code: unknown;
  readonly stdout: string;
  readonly stderr: string;
}

describe("choosing an environment's state backend for a Pulumi Cloud user", function () {
  this.timeout(180_000);
  /** The name of a deployed environment whose state is in the checkout's file backend. */
  const local = uniqueName("test-local");
  const team = uniqueName("test-team");
  let clone: Awaited<ReturnType<typeof makeClone>>;
  let checkoutBackend: string;
  let cloud: PulumiCloud;
  let ann: NodeJS.ProcessEnv;

  /**
   * Returns the environment variables of a user with a separate Pulumi credentials folder. If a
   * name is given, the name is also the user's access token.
   */
  const user = (name?: string): NodeJS.ProcessEnv => ({
    PULUMI_API: cloud.url,
    PULUMI_ACCESS_TOKEN: name,
    PULUMI_CREDENTIALS_PATH: scratchFolder(),
    PULUMI_BACKEND_URL: undefined,
    PULUMI_CONFIG_PASSPHRASE: undefined,
    PULUMI_CONFIG_PASSPHRASE_FILE: undefined,
  });
  /**
   * Runs shell code in the clone. The script redefines `npx`, because the clone's node_modules is a
   * symlink and the real npx would run the original checkout's commands.
   */
  const tries = async (env: NodeJS.ProcessEnv, code: string): Promise<Outcome> => {
    const stderrFile = join(scratchFolder(), "stderr");
    const script = `npx() { name=$1; shift; sh "${clone.folder}/toolchain/commands/$name.sh" "$@"; }; ${code}`;
    const ended = await run("sh", ["-ec", `exec 2>${stderrFile}; ${script}`], {
      cwd: clone.folder,
      env,
    }).then(
      (stdout) => ({ code: 0, stdout }),
      ({ code, stdout = "" }: CommandFailure) => ({ code, stdout }),
    );
    return { ...ended, stderr: readFileSync(stderrFile, "utf8") };
  };
  const runs = async (env: NodeJS.ProcessEnv, code: string): Promise<Outcome> => {
    const outcome = await tries(env, code);
    assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
    return outcome;
  };
  /**
   * Asserts that the shell code fails with an error that contains all `values`, and returns the
   * error message.
   */
  const fails = async (
    env: NodeJS.ProcessEnv,
    code: string,
    ...values: string[]
  ): Promise<string> => {
    const outcome = await tries(env, code);
    assert.notEqual(outcome.code, 0, outcome.stdout + outcome.stderr);
    naming(...values)({ message: outcome.stderr });
    return outcome.stderr;
  };
  const exportIn = (message: string): string =>
    /export PULUMI_BACKEND_URL=\S+/.exec(message)?.[0] ?? assert.fail(message);
  /**
   * Returns the owner of the stack that Pulumi selects. In a file backend, the owner is always
   * `organization`.
   */
  const ownerOf = async (env: NodeJS.ProcessEnv, options = ""): Promise<string | undefined> =>
    (
      await runs(env, `npx pulumi stack --show-name --fully-qualify-stack-names ${options}`)
    ).stdout.split("/")[0];
  const doctor = async (env: NodeJS.ProcessEnv, environment: string): Promise<Finding[]> =>
    JSON.parse((await tries(env, `npx lab doctor ${environment} --json`)).stdout);
  const writeSettings = (environment: string, config: object): void =>
    writeFileSync(
      join(clone.folder, "stacks", `Pulumi.${environment}.yaml`),
      JSON.stringify({ config }),
    );

  before(async () => {
    [clone, cloud] = await Promise.all([makeClone(), servePulumiCloud("acme")]);
    checkoutBackend = join(clone.folder, ".dockernet", "state");
    mkdirSync(checkoutBackend, { recursive: true });
    copyFileSync(
      join(CHECKOUT_DATA_FOLDER, "machine"),
      join(clone.folder, ".dockernet", "machine"),
    );
    writeFileSync(join(clone.folder, ".dockernet", "passphrase"), "the clone's passphrase");
    writeFileSync(join(clone.folder, "main.js"), PROGRAM);
    writeSettings(local, { "dockernet:labs": ["bridge"] });
    await runs(user(), `npx pulumi stack init ${local}; npx pulumi up --yes --skip-preview`);
  });
  beforeEach(() => {
    cloud.stacks.clear();
    cloud.users.add("ann").add("bob");
    ann = user("ann");
  });
  after(async () => {
    await run("docker", ["network", "rm", "--force", local, team]);
    cloud?.close();
    clone?.remove();
  });

  it("creates a new environment in Pulumi Cloud when only an access token is set", async () => {
    await runs(ann, "npx pulumi config set -s practice dockernet:probes strict");
    assert.deepEqual([...cloud.stacks], ["ann/dockernet/practice"]);
    assert.ok(!existsSync(stateFile(checkoutBackend, "practice")));
  });

  it("keeps using the checkout's backend for an environment stored there, whether -s, PULUMI_STACK or a full name selects it", async () => {
    const { stdout, stderr } = await runs(
      ann,
      `npx pulumi stack output secret --show-secrets -s ${local}`,
    );
    assert.equal(stdout, "kept");
    naming(local, checkoutBackend)({ message: stderr });
    assert.equal(await ownerOf({ ...ann, PULUMI_STACK: local }), "organization");
    assert.equal(await ownerOf(ann, `--stack=organization/dockernet/${local}`), "organization");
    naming(local)({ message: (await runs(ann, "npx pulumi stack ls")).stderr });
    await fails(ann, `npx pulumi stack init ${local}`, "already exists");
    assert.deepEqual([...cloud.stacks], []);
  });

  it("uses the backend of the most recently selected stack when no stack is given", async () => {
    assert.equal(await ownerOf(ann), "organization");
    await runs(ann, "npx pulumi stack init fresh");
    assert.equal(await ownerOf(ann), "ann");
    await runs(ann, `npx pulumi stack select ${local}`);
    assert.equal(await ownerOf(ann), "organization");
  });

  it("uses the checkout's backend in `lab doctor`, and `lab sweep --all` does not report that environment's objects as leftovers", async () => {
    const findings = await doctor(ann, local);
    naming(checkoutBackend)({ message: findings.find(({ id }) => id === "state")?.what ?? "" });
    assert.deepEqual(
      findings.filter(
        ({ id, level }) => ["passphrase", "other-state"].includes(id) && level !== "ok",
      ),
      [],
    );
    const { stdout } = await tries(ann, "npx lab sweep --all --json");
    const { leftovers, alone } = JSON.parse(stdout) as Record<string, { environment: string }[]>;
    assert.ok(!leftovers?.some(({ environment }) => environment === local), stdout);
    assert.ok(
      alone?.some(({ environment }) => environment === local),
      stdout,
    );
  });

  it("uses Pulumi Cloud with a warning when both backends have the stack, and refuses an `up` that would deploy a second copy", async () => {
    cloud.stacks.add(`ann/dockernet/${local}`);
    const { stdout, stderr } = await runs(ann, `npx pulumi stack --show-name -Q -s ${local}`);
    assert.equal(stdout, `ann/dockernet/${local}`);
    naming("warning", local, checkoutBackend)({ message: stderr });
    const message = await fails(ann, `npx pulumi up --yes -s ${local}`, local, checkoutBackend);
    await runs(
      ann,
      `${exportIn(message)}; npx pulumi stack output secret --show-secrets -s ${local}`,
    );
  });

  it("fails instead of guessing the backend when the token has expired or the credentials cannot be decrypted", async () => {
    cloud.users.delete("ann");
    const message = await fails(
      ann,
      `npx pulumi destroy --yes -s ${local}`,
      local,
      checkoutBackend,
    );
    await runs(
      ann,
      `${exportIn(message)}; npx pulumi stack output secret --show-secrets -s ${local}`,
    );
    await fails(ann, `npx lab verify ${local}`, local, checkoutBackend);

    const locked = user();
    const envelope = {
      $pulumiSecureStore: 1,
      backend: "windows-credman",
      algo: "aes-256-gcm",
      nonce: "AA==",
      data: "AA==",
    };
    writeFileSync(
      join(locked.PULUMI_CREDENTIALS_PATH ?? "", "credentials.json"),
      JSON.stringify(envelope),
    );
    await fails(
      locked,
      `npx pulumi destroy --yes -s ${local}`,
      "credentials.json",
      checkoutBackend,
    );
    await fails(locked, "npx pulumi stack init other", "credentials.json");
    assert.ok(!existsSync(stateFile(checkoutBackend, "other")));
  });

  it("uses PULUMI_BACKEND_URL when it is set, and points to the checkout's backend if the stack is missing at that URL", async () => {
    const elsewhere = { ...user(), PULUMI_BACKEND_URL: `file://${scratchFolder()}` };
    for (const command of [
      "pulumi destroy --yes -s",
      "pulumi preview -s",
      "lab verify",
      "lab recover",
      "lab sweep --yes",
    ]) {
      await fails(elsewhere, `npx ${command} ${local}`, local, checkoutBackend);
    }
  });

  it("advises `pulumi org set-default` to a colleague when the stack belongs to another user or an organization", async () => {
    const bob = user("bob");
    writeSettings(team, { "dockernet:labs": ["bridge"] });
    await run("docker", [
      "network",
      "create",
      "--label=dockernet.project=dockernet",
      `--label=dockernet.stack=${team}`,
      team,
    ]);
    cloud.stacks.add(`ann/dockernet/${team}`);
    const message = await fails(bob, `npx lab recover ${team}`, "pulumi org set-default");
    assert.doesNotMatch(message, /npm start|lab recover/);

    cloud.stacks.add(`acme/dockernet/${team}`);
    const fix = "npx pulumi org set-default acme";
    const findings = await doctor(bob, team);
    naming(fix)({ message: findings.find(({ id }) => id === "other-state")?.fix ?? "" });
    assert.ok(!findings.some(({ id }) => id === "passphrase"));
    await fails(bob, `npx pulumi destroy --yes -s ${team}`, fix);
    // PULUMI_DEFAULT_ORGANIZATION has the same effect as `pulumi org set-default`, a command that
    // the stand-in CLI in toolchain/offline/ lacks.
    assert.equal(
      await ownerOf({ ...bob, PULUMI_DEFAULT_ORGANIZATION: "acme" }, `-s ${team}`),
      "acme",
    );
  });

  it("refuses to create a personal copy of an organization's stack only if the environment has hosts", async () => {
    // The host does not need to respond. The host uses the port of the fake Pulumi Cloud server, so
    // that the test contacts nothing else.
    const hosts = [
      { name: "one", address: "127.0.0.1", port: Number(new URL(cloud.url).port), user: "lab" },
    ];
    writeSettings("shared", {
      "dockernet:labs": ["counter"],
      "dockernet:counter": { host: "one" },
      "dockernet:hosts": hosts,
    });
    cloud.stacks.add("acme/dockernet/shared").add("acme/dockernet/basics");
    await fails(
      ann,
      "npx pulumi config set -s shared dockernet:probes strict",
      "npx pulumi org set-default acme",
    );
    await runs(ann, "npx pulumi config set -s basics dockernet:probes strict");
    assert.deepEqual(
      [...cloud.stacks].filter((stack) => stack.startsWith("ann/")),
      ["ann/dockernet/basics"],
    );
  });

  it("points `lab recover` to the checkout's copy of the state when the state file is missing", async () => {
    const file = stateFile(checkoutBackend, local);
    renameSync(file, `${file}.away`);
    try {
      await fails(ann, `npx lab recover ${local}`, checkoutBackend, `npx lab recover ${local}`);
    } finally {
      renameSync(`${file}.away`, file);
    }
  });

  it("destroys in the checkout's backend after `pulumi login`, and uses Pulumi Cloud once the local stack is removed", async () => {
    await runs(ann, `npx pulumi login; npx pulumi destroy -s ${local} --yes --skip-preview`);
    assert.deepEqual(await objectsNamedLike(local), []);
    await runs(
      ann,
      `npx pulumi stack rm ${local} --yes --preserve-config; npx pulumi stack init ${local}`,
    );
    assert.deepEqual([...cloud.stacks], [`ann/dockernet/${local}`]);
  });

  it("lets dockernet recover see an update in progress, which --yes does not cancel", async () => {
    const stack = "ops/shop/production";
    cloud.users.add("ops");
    cloud.stacks.add(stack);
    const cwd = scratchFolder();
    writeFileSync(join(cwd, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
    const command = [join(clone.folder, "lab/standalone.ts"), "recover", "--stack", stack, "--yes"];
    const env = { ...user("ops"), PULUMI_BACKEND_URL: cloud.url };
    const recover = () => run(process.execPath, command, { cwd, env });
    await recover();
    cloud.updating.add(stack);
    await assert.rejects(recover(), { code: 1, stdout: /pulumi cancel --yes --stack ops/ });
  });
});
