import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  DEFAULT_ENGINE,
  errorTail,
  type Finding,
  ok,
  problem,
  run,
  type StoredResource,
  warning,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { engineSettingProblem } from "../../../stacks/settings/engineSetting.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { judgeLock, type Lock, ownProcessView, type ProcessView } from "../../recovery/locks.ts";
import { isCloud } from "../../recovery/stack.ts";
import { backendUrl } from "../state/backend.ts";
import { engineProblem, isEngineOrStateMismatch } from "../state/engineIdentity.ts";
import { settingsOf } from "../state/environments.ts";
import { readLocks } from "../state/locks.ts";
import { readSettingsFile } from "../state/settingsFile.ts";
import { parseStackConfig, stackConfigArguments, valuesIn } from "../state/stackConfig.ts";
import { hostsIn, NO_STACK, parseExport, stackExportArguments } from "../state/stackExport.ts";
import { judgePassphrase } from "./passphrase.ts";
import { judgeWritable } from "./writable.ts";

const TIMEOUT_MS = 15_000;
export interface StackInspection {
  readonly findings: readonly Finding[];
  /** Settings of the stack; undefined if the stack does not exist. */
  readonly settings: Readonly<Record<string, string>> | undefined;
  /** The hosts that the previous update recorded, by name; empty if the environment is not up. */
  readonly hosts: Readonly<Record<string, HostAccess>>;
  readonly resources: readonly StoredResource[];
}

/**
 * Reads and checks an environment's settings and state. Uses the pulumi command, so that every
 * backend works. Secrets stay encrypted.
 */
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
    pulumi(...stackConfigArguments(environment)),
    pulumi(...stackExportArguments(environment)),
    backendUrl(env).catch(() => undefined),
  ]);
  const stateFolder = backend === undefined ? undefined : backendFolder(backend);
  const deployment = "text" in exported ? parseExport(JSON.parse(exported.text)) : undefined;
  const isKnown = !("failed" in exported) || NO_STACK.test(exported.failed);
  // Like Pulumi, prefer the encryption salt in the settings file to the salt in the state.
  const salt = readSettingsFile(environment)?.salt ?? deployment?.encryptionSalt;
  const file = deployment ? undefined : `stacks/Pulumi.${environment}.yaml`;
  const home = { ...process.env, ...env }.PULUMI_HOME;
  const writtenFolders: string[] = [];
  if (stateFolder) writtenFolders.push(join(stateFolder, ".pulumi"));
  writtenFolders.push(dirname(settingsOf(environment)));
  if (home) writtenFolders.push(home);
  const resources = deployment?.resources ?? [];
  const engineFinding = isKnown && (await engineProblem(environment, resources, "check", env));
  const exportError = "failed" in exported ? exported.failed : undefined;
  const findings = [
    judgeReadable(environment, exportError, backend, deployment !== undefined),
    ...judgePassphraseGiven(backend, deployment?.secretsProvider, { ...process.env, ...env }),
  ];
  if (salt) findings.push(...(await judgePassphrase(salt, { ...process.env, ...env }, file)));
  findings.push(...judgeWritable(writtenFolders));
  if (stateFolder) {
    const locks = readLocks(stateFolder, environment);
    findings.push(...judgeLocks(environment, locks, ownProcessView()));
  }
  findings.push(...judgePending(environment, deployment?.pending.length ?? 0));
  // Leave out the finding that the Docker engine does not respond, because the doctor reports that
  // when it inspects the host.
  if (engineFinding && isEngineOrStateMismatch(engineFinding)) findings.push(engineFinding);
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

function judgeReadable(
  environment: string,
  failed: string | undefined,
  backend: string | undefined,
  hasDeployment: boolean,
): Finding {
  const id = "state";
  if (failed === undefined)
    return ok(id, hasDeployment ? `the state is readable, at ${backend}` : "the stack is empty");
  if (NO_STACK.test(failed)) return ok(id, `stack ${environment} does not exist yet at ${backend}`);
  const fix = "npx pulumi whoami --verbose shows the backend; npx pulumi login changes it";
  return problem(
    id,
    `the state of ${environment} cannot be read: ${failed.replace(/^error: /, "")}`,
    fix,
  );
}

/**
 * Checks that a passphrase is given if the stack needs one. Self-managed backends encrypt secrets
 * with a passphrase, unless the stack has another secrets provider.
 */
export function judgePassphraseGiven(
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
  const why =
    "Pulumi encrypts the stack's secrets with a passphrase, and asks for it only at a terminal";
  const fix = "set PULUMI_CONFIG_PASSPHRASE_FILE to a file that contains the passphrase";
  return [(process.stdin.isTTY && !file ? warning : problem)(id, what, { why, fix })];
}

/** Reports each lock on the stack in a file backend, and whether the lock's process still runs. */
export function judgeLocks(
  environment: string,
  locks: readonly Lock[],
  view: ProcessView,
): Finding[] {
  const fix = `npx lab recover ${environment}`;
  return locks.map((lock): Finding => {
    const { owner, since, file } = lock;
    const time = since.toISOString().replace(/\..*/, "Z");
    if (!owner)
      return problem("lock", `the stack has an unreadable lock from ${time}: ${file}`, fix);
    const { pid, user, host } = owner;
    const what = `the stack is locked by process ${pid} of ${user} on ${host}, since ${time}`;
    const { kind } = judgeLock(lock, "file:", view);
    if (kind === "stale")
      return problem("lock", what, {
        why: "that process exited, and its changes may be incomplete",
        fix,
      });
    return problem("lock", what, {
      why: "only one pulumi command can work on a stack at a time",
      fix: kind === "held" ? "wait for it to end" : `wait for it to end. If it has ended: ${fix}`,
    });
  });
}

function judgePending(environment: string, count: number): Finding[] {
  if (count === 0) return [];
  const what = `${count} operations of an interrupted up or destroy are pending`;
  const why = "Pulumi does not know whether these operations completed";
  return [warning("pending", what, { why, fix: `npx lab recover ${environment}` })];
}
