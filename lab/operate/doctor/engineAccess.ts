import {
  chainedWithAnd,
  errorTail,
  type FactScript,
  type Facts,
  type Finding,
  ok,
  problem,
  readFacts,
  type Shell,
  sh,
  shellScript,
  skipped,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { hostEngine } from "../../../stacks/settings/hostNeeds.ts";
import { accessToOwnHost } from "../../../stacks/settings/hosts.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { LabError } from "../../hosts/errors.ts";
import { runWithin, stopSharingSshConnection } from "../../hosts/overSsh.ts";
import { checkSettings } from "../state/checkSettings.ts";
import { readSettingsFile } from "../state/settingsFile.ts";
import { installationFacts, isRepairPending } from "./installation.ts";

// Scripts on a host run through sudo, but Pulumi's Docker provider runs the docker command as the
// user of the SSH login. That user therefore needs access to the engine without sudo.

const id = "engine-access";
const ACCESS_FACTS: FactScript = {
  script: new URL("engineAccess.sh", import.meta.url),
  call: "access",
};
const TIMEOUT_MS = 15_000;
/** The exit code of timeout(1) for a command that took too long. */
const TIMED_OUT = "124";
const GROUP_READ_WRITE = 0o060;

/**
 * Checks that the SSH login's user can use the host's engine without sudo, as the Docker provider
 * must. The caller has already verified that the engine responds to root.
 */
export async function inspectEngineAccess(
  config: Config,
  name: string,
  access: HostAccess,
): Promise<Finding[]> {
  if (!access.sudo) return [];
  try {
    const facts = await askAsUser(config, access);
    return withHostInFixes(name, [judgeEngineAccess(facts, access.user)]);
  } catch (error) {
    return [
      skipped(
        id,
        `cannot tell whether ${access.user} may use the engine without sudo: ` +
          `${errorTail(error, 1)}`,
      ),
    ];
  }
}

/**
 * Throws a LabError if the SSH login's user is denied access to the engine of one of the user's own
 * hosts. This check is for a plain `pulumi up`, which runs without the doctor. The Docker
 * provider's error would name neither the host nor the cause.
 */
export async function refuseDeniedEngines(environment: string): Promise<void> {
  const values = readSettingsFile(environment)?.values;
  if (values?.hosts === undefined) return;
  const checked = checkSettings(environment, values);
  // Skip the check of the user's Docker access if the settings are invalid, because the Pulumi
  // program will report the invalid settings.
  if ("wrong" in checked) return;
  const { config } = checked;
  const hosts = config.hosts.filter(
    ({ name, sudo, gone }) => sudo && !gone && hostEngine(config, name),
  );
  const looks = hosts.map(async (host) => {
    // Ignore a host that does not respond over SSH, because the `pulumi up` that follows will
    // report that host.
    const facts = await askAsUser(config, accessToOwnHost(host)).catch(() => undefined);
    if (!facts || !isDenied(facts) || isRepairPending(facts)) return [];
    const findings = withHostInFixes(host.name, [judgeEngineAccess(facts, host.ssh.user)]);
    return findings.map(
      ({ what, why, fix }) => `${host.name}: ${what}\n  Reason: ${why}\n  Fix: ${fix}`,
    );
  });
  const messages = (await Promise.all(looks)).flat();
  if (messages.length > 0) throw new LabError(messages.join("\n"));
}

/**
 * Tests the user's access to the Docker engine over the shared (multiplexed) SSH connection, which
 * the Docker provider uses too. A connection keeps the groups that its user had at login. So if
 * access fails, this function stops sharing the connection, and the next login picks up any group
 * that the user has joined since, by hand or through `up`.
 */
async function askAsUser(config: Config, access: HostAccess): Promise<Facts> {
  const script = shellScript([ACCESS_FACTS, installationFacts(config)]);
  const ask = async () => {
    const facts = readFacts(await runWithin({ ...access, sudo: false }, script, TIMEOUT_MS));
    if (!isGranted(facts)) await stopSharingSshConnection(access);
    return facts;
  };
  const first = await ask();
  // The shared SSH connection may date from before the user joined the docker group, so if access
  // to the engine was denied, test again on a new connection.
  return isDenied(first) ? ask() : first;
}

const isGranted = (facts: Facts): boolean => facts.get("access.code") === "0";
const isDenied = (facts: Facts): boolean =>
  facts.all("access.said").some((line) => /permission denied/i.test(line));

/** Turns the output of engineAccess.sh into a finding about the user's access to the engine. */
export function judgeEngineAccess(facts: Facts, user: string): Finding {
  if (isGranted(facts)) return ok(id, `${user} may use the engine without sudo`);
  if (facts.get("access.code") === TIMED_OUT) {
    return skipped(
      id,
      `cannot tell whether ${user} may use the engine without sudo: ` +
        "the engine did not answer in time",
    );
  }
  const why = "Pulumi's Docker provider uses the engine without sudo";
  const socket = socketIn(facts);
  const remedy = isDenied(facts) && socket ? socketRemedy(facts, socket, user) : undefined;
  if (remedy) {
    const what = `${user} may not use the engine: ${remedy.cause}`;
    const caution = remedy.changesSocket
      ? "the engine makes a new socket at each start, so also correct the unit docker.socket"
      : undefined;
    return problem(id, what, { why, fix: String(chainedWithAnd(remedy.commands)), caution });
  }
  const said = facts.all("access.said").at(-1) ?? "no message";
  const fix = String(
    sh`make docker version work for ${user} without sudo: check DOCKER_HOST, docker context ls and PATH`,
  );
  return problem(id, `the docker command fails for ${user}: ${said}`, { why, fix });
}

interface Socket {
  readonly path: string;
  readonly mode: number;
  readonly gid: string;
  readonly group: string;
}

function socketIn(facts: Facts): Socket | undefined {
  const [, mode, gid, group, path] =
    /^([0-7]+) (\d+) (.+?) (\/.*)$/.exec(facts.get("access.socket") ?? "") ?? [];
  if (mode === undefined || gid === undefined || group === undefined || path === undefined)
    return undefined;
  return { path, mode: Number.parseInt(mode, 8), gid, group };
}

/**
 * Returns why a user cannot open the engine's socket, and the commands that grant access. Returns
 * undefined if the socket's group and mode already allow the access.
 */
function socketRemedy(facts: Facts, { path, mode, gid, group }: Socket, user: string) {
  const causes: string[] = [];
  const commands: Shell[] = [];
  // If the Docker socket belongs to the group root, advise giving the socket to the group docker,
  // because joining the group root would grant the user too much. Do likewise if the socket's group
  // was deleted, which stat prints as UNKNOWN.
  const hasWrongGroup = gid === "0" || group === "UNKNOWN";
  if (hasWrongGroup) {
    causes.push(`${path} does not belong to the group docker`);
    if (facts.get("access.dockerGroup") === undefined)
      commands.push(sh`sudo groupadd --system docker`);
    commands.push(sh`sudo chgrp docker ${path}`, sh`sudo usermod -aG docker ${user}`);
  } else if (!facts.all("access.gid").includes(gid)) {
    causes.push(`${user} is not in the group ${group}`);
    commands.push(sh`sudo usermod -aG ${group} ${user}`);
  }
  const hasWrongMode = (mode & GROUP_READ_WRITE) !== GROUP_READ_WRITE;
  if (hasWrongMode) {
    causes.push(`${path} has the mode ${mode.toString(8)}`);
    commands.push(sh`sudo chmod g+rw ${path}`);
  }
  if (commands.length === 0) return undefined;
  return { cause: causes.join(", and "), commands, changesSocket: hasWrongGroup || hasWrongMode };
}
