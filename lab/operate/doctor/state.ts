import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { DEFAULT_ENGINE } from "../../../components/lib/util/dockerNames.ts";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { engineSettingProblem } from "../../../stacks/settings/engineSetting.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { type Finding, ok, problem, warning } from "../../hosts/finding.ts";
import { type Process, visibleProcesses } from "../../hosts/processes.ts";
import { backendUrl, isCloud } from "../state/backend.ts";
import { engineProblem, isMisplaced } from "../state/engineIdentity.ts";
import { settingsOf } from "../state/environments.ts";
import { holder, type Lock, readLocks } from "../state/locks.ts";
import { readSettingsFile } from "../state/settingsFile.ts";
import { configOf, parseStackConfig, valuesIn } from "../state/stackConfig.ts";
import { exportOf, hostsIn, NO_STACK, parseExport, type Resource } from "../state/stackExport.ts";
import { judgePassphrase } from "./passphrase.ts";
import { judgeWritable } from "./writable.ts";

const TIMEOUT_MS = 15_000;
/** Pulumi's data of an environment, and its problems. */
export interface StackInspection {
  readonly findings: readonly Finding[];
  /** Settings of the stack; undefined if the stack does not exist. */
  readonly settings: Readonly<Record<string, string>> | undefined;
  /** Hosts of the last `up`, by name; empty if the environment is not up. */
  readonly hosts: Readonly<Record<string, HostAccess>>;
  readonly resources: readonly Resource[];
}

/** Reads it through Pulumi, so from any backend. Decrypts nothing. */
export async function readDeployment(
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<StackInspection> {
  const pulumi = (...args: string[]) =>
    run("pulumi", [...args, "--non-interactive"], {
      cwd: PROJECT,
      env,
      timeoutMs: TIMEOUT_MS,
    }).then(
      (text) => ({ text }),
      (error) => ({ failed: errorTail(error, 2) }),
    );
  const [config, exported, backend] = await Promise.all([
    pulumi(...configOf(environment)),
    pulumi(...exportOf(environment)),
    backendUrl(env).catch(() => undefined),
  ]);
  const files = backend === undefined ? undefined : backendFolder(backend);
  const deployment = "text" in exported ? parseExport(JSON.parse(exported.text)) : undefined;
  const isKnown = !("failed" in exported) || NO_STACK.test(exported.failed);
  // The salt of the settings file has priority over that of the state, as in Pulumi.
  const salt = readSettingsFile(environment)?.salt ?? deployment?.encryptionSalt;
  const file = deployment ? undefined : `stacks/Pulumi.${environment}.yaml`;
  const home = { ...process.env, ...env }.PULUMI_HOME;
  const written = [
    ...(files ? [join(files, ".pulumi")] : []),
    dirname(settingsOf(environment)),
    ...(home ? [home] : []),
  ];
  const resources = deployment?.resources ?? [];
  const compared = isKnown && (await engineProblem(environment, resources, "check", env));
  const findings = [
    readable(
      environment,
      "failed" in exported ? exported.failed : undefined,
      backend,
      deployment !== undefined,
    ),
    ...passphrase(backend, deployment?.secretsProvider, { ...process.env, ...env }),
    ...(salt ? await judgePassphrase(salt, { ...process.env, ...env }, file) : []),
    ...judgeWritable(written),
    ...(files ? judgeLocks(environment, readLocks(files, environment), visibleProcesses()) : []),
    ...pending(environment, deployment?.pending.length ?? 0),
    // An engine that does not answer is a finding of the host.
    ...(compared && isMisplaced(compared) ? [compared] : []),
  ];
  const hosts = hostsIn(resources);
  if (!("text" in config)) return { findings, settings: undefined, hosts, resources };
  const printed: unknown = JSON.parse(config.text);
  const engine = { ...process.env, ...env }.DOCKER_HOST || DEFAULT_ENGINE;
  const unset = engineSettingProblem(valuesIn(printed), engine);
  const wrong = unset === undefined ? [] : [problem("engine-setting", unset)];
  return {
    findings: [...findings, ...wrong],
    settings: parseStackConfig(printed),
    hosts,
    resources,
  };
}

function readable(
  environment: string,
  failed: string | undefined,
  backend: string | undefined,
  made: boolean,
): Finding {
  const id = "state";
  if (failed === undefined)
    return ok(id, made ? `the state is readable, at ${backend}` : "the stack is empty");
  if (NO_STACK.test(failed)) return ok(id, `stack ${environment} does not exist yet at ${backend}`);
  const fix = "npx pulumi whoami --verbose shows the backend; npx pulumi login changes it";
  return problem(
    id,
    `the state of ${environment} cannot be read: ${failed.replace(/^error: /, "")}`,
    fix,
  );
}

/**
 * Self-managed backends encrypt secrets with a passphrase, unless the stack has another secrets
 * provider.
 */
export function passphrase(
  backend: string | undefined,
  provider: string | undefined,
  env: NodeJS.ProcessEnv,
): Finding[] {
  if (backend === undefined || isCloud(backend) || (provider ?? "passphrase") !== "passphrase")
    return [];
  const id = "passphrase";
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file } = env;
  if (given !== undefined || (file && existsSync(file))) return [ok(id, "a passphrase is given")];
  const what = file ? `the passphrase file ${file} does not exist` : "no passphrase is given";
  const why = "Pulumi encrypts the stack's secrets with it, and asks for it only at a terminal";
  const fix = "set PULUMI_CONFIG_PASSPHRASE_FILE to a file that contains it";
  return [(process.stdin.isTTY && !file ? warning : problem)(id, what, { why, fix })];
}

/** Problems from the locks of a file backend. */
export function judgeLocks(
  environment: string,
  locks: readonly Lock[],
  all: readonly Process[] | undefined,
): Finding[] {
  const fix = `npx lab recover ${environment}`;
  return locks.map((lock): Finding => {
    const { owner, since, file } = lock;
    const time = since.toISOString().replace(/\..*/, "Z");
    if (!owner)
      return problem("lock", `the stack has an unreadable lock from ${time}: ${file}`, fix);
    const { pid, user, host } = owner;
    const what = `the stack is locked by process ${pid} of ${user} on ${host}, since ${time}`;
    return host !== hostname() || !all || holder(lock, all)
      ? problem("lock", what, {
          why: "only one pulumi command can work on a stack at a time",
          fix: "wait for it to end",
        })
      : problem("lock", what, {
          why: "that process exited, and its changes may be incomplete",
          fix,
        });
  });
}

function pending(environment: string, count: number): Finding[] {
  if (count === 0) return [];
  const what = `${count} operations of an interrupted up or destroy are pending`;
  const why = "Pulumi does not know whether they were done";
  return [warning("pending", what, { why, fix: `npx lab recover ${environment}` })];
}
