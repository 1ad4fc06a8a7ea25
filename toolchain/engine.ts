import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DEFAULT_ENGINE } from "../components/internal/util/dockerNames.ts";
import { errorTail, run } from "../components/internal/util/run.ts";
import { aptInstall, requireAptAccess } from "./apt.ts";
import { engineRefusal } from "./engineRefusal.ts";
import { askSocket } from "./engineSocket.ts";
import { loadShellEnvironment } from "./environment.ts";
import { runOrUndefined, which } from "./run.ts";
import { SetupError, type Step } from "./step.ts";

const LOG = "/var/log/dockerd.log";
const SETTINGS = "/etc/docker/daemon.json";
/**
 * The dockerd(8) option that can give each container a private cgroup namespace, which a container
 * needs to run systemd. On cgroup v1, containers share the host's cgroup namespace by default.
 */
const CGROUP_OPTION = "default-cgroupns-mode";
const APPARMOR_SWITCH = "/sys/module/apparmor/parameters/enabled";
const START_TIMEOUT_MS = 60_000;
const ANSWER_TIMEOUT_MS = 20_000;

/**
 * Returns the address of the engine that the docker command uses: DOCKER_HOST if set, otherwise the
 * Docker context's endpoint, otherwise the default socket.
 */
export async function engineHost(): Promise<string> {
  await loadShellEnvironment("engine.sh");
  return process.env.DOCKER_HOST ?? DEFAULT_ENGINE;
}

/** Runs `docker version`, and returns either the engine's version or the command's error output. */
const askVersion = (): Promise<{ version: string } | { stderr: string }> =>
  run("docker", ["version", "--format", "{{.Server.Version}}"], {
    timeoutMs: ANSWER_TIMEOUT_MS,
  }).then(
    (version) => ({ version }),
    (error) => ({ stderr: errorTail(error) }),
  );

/**
 * The set-up step that provides a Docker engine. The step uses a running engine if there is one.
 * Otherwise the step starts the installed engine, or first installs the docker.io package.
 */
export const engine: Step = {
  name: "engine",
  async look() {
    const host = await engineHost();
    const [asked, socket] = await Promise.all([
      askVersion(),
      host.startsWith("unix://")
        ? askSocket(host.slice("unix://".length), ANSWER_TIMEOUT_MS)
        : undefined,
    ]);
    if ("version" in asked) return { there: `Docker engine ${asked.version} at ${host}` };
    if (socket !== "absent" || host !== DEFAULT_ENGINE) requireCommand(host);
    throwIfRefused(asked.stderr);
    if (socket === "denied") {
      throw new SetupError(
        `permission denied at ${host}: join the group docker, or run this as root`,
      );
    }
    if (host !== DEFAULT_ENGINE) {
      throw new SetupError(
        `no Docker engine answers at ${host}, the address in DOCKER_HOST or the docker context`,
      );
    }
    // Do not start a second engine while a hung engine holds the socket. The second engine would
    // damage the first engine's networks and data.
    if (socket === "hangs") {
      throw new SetupError(
        `the Docker engine at ${host} accepts connections but does not respond: restart it`,
      );
    }
    if (socket !== "absent") {
      const reason = errorTail({ stderr: asked.stderr }, 1);
      throw new SetupError(
        `docker version failed, although a process listens at ${host}: ${reason}`,
      );
    }
    if (process.getuid?.() !== 0) {
      throw new SetupError(
        "no Docker engine answers at the default socket, " +
          "and only root can install or start one; set DOCKER_HOST to use another",
      );
    }
    if (which("dockerd")) {
      requireCommand(host);
      return { missing: "the installed Docker engine (not running)", install: start };
    }
    if (!which("apt-get")) {
      throw new SetupError(
        "no Docker engine answers, and the set-up cannot install one without apt-get",
      );
    }
    await requireAptAccess("Docker engine");
    return { missing: "a Docker engine (docker.io, by apt)", install: installAndStart };
  },
};

/**
 * Throws if the error output shows that a running engine rejects the docker command's API version.
 * Waiting or retrying would not help.
 */
function throwIfRefused(stderr: string): void {
  const refused = engineRefusal(stderr, process.env.DOCKER_API_VERSION);
  if (refused)
    throw new SetupError(`the Docker engine cannot be used: ${refused.what}; ${refused.fix}`);
}

function requireCommand(host: string): void {
  if (which("docker")) return;
  throw new SetupError(
    `the docker command is missing; the labs use it to inspect the engine at ${host}: ` +
      "install it (package docker-ce-cli, docker-cli, or docker.io of Debian 12)",
  );
}

async function installAndStart(): Promise<string> {
  // Write daemon.json before installing the package, so that the engine reads it on its first
  // start.
  if (!existsSync(SETTINGS)) {
    mkdirSync(dirname(SETTINGS), { recursive: true });
    writeFileSync(SETTINGS, `${JSON.stringify({ [CGROUP_OPTION]: "private" })}\n`);
  }
  await installEnginePackages();
  return start();
}

/**
 * Installs Debian's docker.io package, plus the packages that Docker needs but that docker.io only
 * recommends.
 */
export async function installEnginePackages(appArmorSwitch = APPARMOR_SWITCH): Promise<void> {
  // If the kernel has AppArmor enabled, Docker cannot start any container without the AppArmor
  // parser from the apparmor package.
  const hasAppArmor =
    existsSync(appArmorSwitch) && readFileSync(appArmorSwitch, "utf8").trim() === "Y";
  await aptInstall(["docker.io", "iptables", ...(hasAppArmor ? ["apparmor"] : [])]);
  // Since Debian 13, the docker command is in the separate package docker-cli. Older releases have
  // no such package, so install it only if the command is missing.
  if (!which("docker")) await aptInstall(["docker-cli"]);
}

async function start(): Promise<string> {
  const systemd = existsSync("/run/systemd/system");
  const daemon = systemd ? undefined : startWithoutSystemd();
  const refused = systemd && (await runOrUndefined("systemctl", ["start", "docker"])) === undefined;
  const until = Date.now() + START_TIMEOUT_MS;
  for (;;) {
    const asked = await askVersion();
    if ("version" in asked) return `Docker engine ${asked.version}`;
    throwIfRefused(asked.stderr);
    if (refused || typeof daemon?.exitCode === "number" || Date.now() > until) break;
    await sleep(250);
  }
  const log = systemd
    ? await runOrUndefined("journalctl", ["-u", "docker", "-n", "15", "--no-pager"])
    : readFileSync(LOG, "utf8");
  throw new SetupError(
    "the Docker engine did not start; " +
      `its last log lines:\n${log?.split("\n").slice(-15).join("\n")}`,
  );
}

function startWithoutSystemd(): ChildProcess {
  const log = openSync(LOG, "a");
  // If daemon.json exists, leave the configuration to that file and pass dockerd no options.
  const args = existsSync(SETTINGS) ? [] : [`--${CGROUP_OPTION}=private`];
  const daemon = spawn("dockerd", args, { detached: true, stdio: ["ignore", log, log] });
  daemon.unref();
  return daemon;
}
