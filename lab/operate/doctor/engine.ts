import {
  chainedWithAnd,
  type Facts,
  type Finding,
  ok,
  problem,
  type Shell,
  sh,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import { engineRefusal } from "../../../toolchain/engineRefusal.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import {
  type EngineInfo,
  engineApi,
  engineErrors,
  engineInfo,
  majorOf,
  nonDockerEngineName,
} from "../../hosts/engineInfo.ts";
import { RESTART_CAUTION } from "../../hosts/engineSettings.ts";
import { LAB_REMOVAL_CAUTION } from "./finding.ts";
import { needEngine, needsOf } from "./needs.ts";

/**
 * Checks that a host's Docker engine responds and supports the labs. `built` is true if Pulumi uses
 * the Docker provider that is built from source, which supports fewer API versions.
 */
export function judgeEngine(
  facts: Facts,
  labs: readonly LabName[],
  built = hasBuiltProvider(),
): Finding[] {
  if (!needEngine(labs)) return [];
  if (facts.get("engine.missing") !== undefined) return [commandMissing(facts)];
  const info = engineInfo(facts);
  const other = nonDockerEngineName(facts);
  if (other !== undefined) return [notDockers([other, info?.ServerVersion].join(" ").trim())];
  if (!info) return [noAnswer(facts)];
  const version = info.ServerVersion;
  const findings = [ok("engine", `the engine answers, version ${version}`)];
  if (built) findings.push(...judgeApi(facts));
  findings.push(...judgeVersion(version, labs), ...judgeEngineKind(info));
  return findings;
}

/**
 * Returns the finding for a missing docker command, with the package to install. Debian 13 and
 * Docker's apt repository ship the command in a separate package from the daemon.
 */
function commandMissing(facts: Facts): Finding {
  const missing = (fix: Shell | string) =>
    problem("engine", "the command docker is missing", {
      why: "the labs use the docker command to reach the engine",
      fix: String(fix),
    });
  const owner = facts.get("engine.commandPackage");
  if (owner !== undefined) return missing(aptInstall("--reinstall", owner));
  const packages = facts.all("engine.package");
  if (packages.includes("docker-ce installed")) return missing(aptInstall("docker-ce-cli"));
  if (packages.includes("docker.io installed")) return missing(aptInstall("docker-cli"));
  return missing(
    "install the package docker-cli (Debian 13), " +
      "docker.io (Debian 12, Ubuntu) or docker-ce-cli (Docker's own)",
  );
}

/** Returns the finding for a host that has the docker command or unit, but no dockerd. */
export function engineGone(facts: Facts): Finding {
  const wasDockers = facts
    .all("engine.package")
    .some((line) => /^docker-ce(-cli)? (?!not-installed)/.test(line));
  return problem("engine", "the engine is gone: the program dockerd is not installed", {
    why:
      "the docker command or its systemd unit still exists, " +
      "and up does not install an engine over such leftovers",
    fix: String(
      chainedWithAnd([
        aptInstall(wasDockers ? "docker-ce" : "docker.io"),
        sh`systemctl restart docker`,
      ]),
    ),
  });
}

/**
 * Returns an apt-get command that installs packages. The command updates the package lists first,
 * because a host created from a cloud image may have outdated lists, or none.
 */
const aptInstall = (...words: readonly string[]): Shell =>
  sh`apt-get update && apt-get install ${words}`;

const notDockers = (name: string): Finding =>
  problem("engine-kind", `the engine is ${name}, and the labs need Docker's`, {
    why: "other engines have other networks, name servers and firewall rules behind the same API",
    fix: "install Docker's engine, and set DOCKER_HOST to its socket or unset it",
  });

/**
 * True if the workstation uses the Docker provider that is built from source. Only that provider
 * has a maximum API version; the official provider negotiates the version with the engine.
 */
const hasBuiltProvider = (): boolean => pulumiHome()?.built ?? false;

/**
 * The newest Docker API version that the source-built provider supports (toolchain/offline/docker/api.go).
 */
const PROVIDER_API = "1.44";

/** Reports a problem if the engine needs a newer API than the source-built provider supports. */
function judgeApi(facts: Facts): Finding[] {
  const { oldest } = engineApi(facts) ?? {};
  const minor = (version: string) => Number(version.split(".")[1]);
  if (oldest === undefined || !(minor(oldest) > minor(PROVIDER_API))) return [];
  const what =
    `the engine needs API ${oldest} or newer, ` +
    `and the docker provider supports up to ${PROVIDER_API}`;
  const why = "the engine refuses every request from Pulumi: client version is too old";
  const fix =
    'set "min-api-version": "1.24" in /etc/docker/daemon.json, ' +
    "or remove the current setting, then restart the engine: systemctl restart docker";
  return [problem("engine-api", what, { why, fix, caution: RESTART_CAUTION })];
}

/** Diagnoses why a Docker engine does not respond, from the output of `docker info`. */
function noAnswer(facts: Facts): Finding {
  const lines = [...engineErrors(facts), ...facts.all("engine.said")].filter(
    (line) => line.trim() !== "",
  );
  const said = lines.find((line) => /denied|connect|daemon/i.test(line)) ?? lines.at(-1);
  const refused = engineRefusal(lines.join("\n"), facts.get("engine.api"));
  if (refused) return { id: "engine", level: "problem", ...refused };
  if (/permission denied/i.test(said ?? "")) {
    const what =
      `user ${facts.get("user")?.split(" ")[1]} may not use the engine: ` +
      `permission denied on its socket`;
    return problem(
      "engine",
      what,
      "sudo usermod -aG docker $USER, then log in again; or run this as root",
    );
  }
  // A missing dockerd explains a failed `docker info` only if docker used the default socket. Any
  // other address may lead to an engine in a virtual machine or on another host.
  const isDefaultSocket = /unix:\/\/(\/var)?\/run\/docker\.sock|%2Frun%2Fdocker\.sock/.test(
    said ?? "",
  );
  if (isDefaultSocket && facts.get("engine.daemonMissing") !== undefined) return engineGone(facts);
  const fix = "systemctl start docker; on this host npm run setup installs and starts one";
  return problem("engine", `no engine answers: ${said ?? "timeout"}`, fix);
}

function judgeVersion(version: string, labs: readonly LabName[]): Finding[] {
  const major = majorOf(version);
  return labs.flatMap((lab): Finding[] => {
    const { before } = needsOf(lab);
    if (!before) return [];
    const id = "engine-version";
    if (major === undefined) {
      return [
        skipped(
          id,
          `cannot determine whether lab ${lab} is supported on engine ${version}: ` +
            `${before.because}`,
        ),
      ];
    }
    if (major < before.major) return [ok(id, `lab ${lab} is supported on engine ${version}`)];
    const fix = `take ${lab} out of dockernet:labs, or use an engine before ${before.major}`;
    const what = `lab ${lab} is not supported on engine ${version}: ${before.because}`;
    return [problem(id, what, { fix, caution: LAB_REMOVAL_CAUTION })];
  });
}

/**
 * Reports kinds of engine on which the labs fail (Windows containers, snap, rootless, Docker
 * Desktop), and the slow storage driver vfs.
 */
function judgeEngineKind({
  OSType,
  OperatingSystem,
  SecurityOptions,
  Driver,
  DockerRootDir,
}: EngineInfo): Finding[] {
  const id = "engine-kind";
  if (OSType === "windows") {
    const why = "the labs need Linux networking";
    return [
      problem(id, "the engine runs Windows containers", { why, fix: "switch to Linux containers" }),
    ];
  }
  if (DockerRootDir.startsWith("/var/snap/")) {
    const why =
      "the snap's AppArmor confinement blocks containers with no-new-privileges, " +
      "which the labs use";
    const fix =
      "save any data that you need from this engine, then: " +
      "snap remove docker; apt-get install docker.io";
    return [problem(id, "the engine is Ubuntu's snap", { why, fix })];
  }
  const rootless = (SecurityOptions ?? []).some((option) => option.includes("name=rootless"));
  const bridgesElsewhere = {
    why:
      "the engine's bridges are not on this host, " +
      "so container addresses are unreachable and checks fail",
    fix: "use an engine that runs as root on Linux",
  };
  const findings: Finding[] = [];
  if (rootless) findings.push(warning(id, "the engine is rootless", bridgesElsewhere));
  else if (/Docker Desktop/.test(OperatingSystem))
    findings.push(warning(id, "the engine is Docker Desktop's", bridgesElsewhere));
  if (Driver === "vfs") findings.push(slowStorage);
  return findings;
}

/** Warns if the engine confines containers with SELinux, which may stop practice nodes. */
export function judgeSelinux(facts: Facts): Finding[] {
  if (!engineInfo(facts)?.SecurityOptions?.includes("name=selinux")) return [];
  const why =
    "a practice node mounts file systems and runs an engine, " +
    "which the policy for containers may deny";
  const fix =
    "if a node does not start, see ausearch -m avc; semanage permissive -a container_t allows it";
  const caution = "SELinux then confines no container of this host";
  const what = "the engine confines its containers with SELinux";
  return [warning("selinux", what, { why, fix, caution })];
}

const slowStorage = warning("storage-driver", "the engine's storage driver is vfs", {
  why: "every container is a full copy of its image: this is slow and uses a lot of disk space",
  fix: 'set "storage-driver": "overlay2" in /etc/docker/daemon.json, then restart the engine',
  caution: "with another driver, the engine no longer sees its present images and containers",
});
