import type { LabName } from "../../../stacks/labs/index.ts";
import { engineRefusal } from "../../../toolchain/engineRefusal.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import {
  type EngineInfo,
  engineApi,
  engineErrors,
  engineInfo,
  majorOf,
  otherEngine,
} from "../../hosts/engineInfo.ts";
import type { Facts } from "../../hosts/facts.ts";
import { type Finding, ok, problem, skipped, warning } from "../../hosts/finding.ts";
import { chainedWithAnd, type Shell, sh } from "../../hosts/shell.ts";
import { needEngine, needsOf } from "./needs.ts";

/**
 * Whether an engine answers and supports the labs; `built` is whether the docker provider is the
 * one built from source.
 */
export function judgeEngine(
  facts: Facts,
  labs: readonly LabName[],
  built = hasBuiltProvider(),
): Finding[] {
  if (!needEngine(labs)) return [];
  if (facts.get("engine.missing") !== undefined) return [commandMissing(facts)];
  const [info, other] = [engineInfo(facts), otherEngine(facts)];
  if (other !== undefined) return [notDockers([other, info?.ServerVersion].join(" ").trim())];
  if (!info) return [noAnswer(facts)];
  const version = info.ServerVersion;
  return [
    ok("engine", `the engine answers, version ${version}`),
    ...(built ? judgeApi(facts) : []),
    ...versions(version, labs),
    ...limits(info),
  ];
}

/** Debian 13 and Docker's own repository have the command in a package of its own. */
function commandMissing(facts: Facts): Finding {
  const missing = (fix: Shell | string) =>
    problem("engine", "the command docker is missing", {
      why: "the labs use it to reach the engine",
      fix: String(fix),
    });
  const owner = facts.get("engine.commandPackage");
  if (owner !== undefined) return missing(aptInstall("--reinstall", owner));
  const packages = facts.all("engine.package");
  if (packages.includes("docker-ce installed")) return missing(aptInstall("docker-ce-cli"));
  if (packages.includes("docker.io installed")) return missing(aptInstall("docker-cli"));
  return missing(
    "install the package docker-cli (Debian 13), docker.io (Debian 12, Ubuntu) or docker-ce-cli (Docker's own)",
  );
}

/** For a host that has the command or the unit of an engine, but not its daemon. */
export function engineGone(facts: Facts): Finding {
  const wasDockers = facts
    .all("engine.package")
    .some((line) => /^docker-ce(-cli)? (?!not-installed)/.test(line));
  return problem("engine", "the engine is gone: the program dockerd is not installed", {
    why: "its command or its unit is left, and up installs no engine over those",
    fix: String(
      chainedWithAnd([
        aptInstall(wasDockers ? "docker-ce" : "docker.io"),
        sh`systemctl restart docker`,
      ]),
    ),
  });
}

/** A machine's image may have no package lists, or outdated ones. */
const aptInstall = (...words: readonly string[]): Shell =>
  sh`apt-get update && apt-get install ${words}`;

const notDockers = (name: string): Finding =>
  problem("engine-kind", `the engine is ${name}, and the labs need Docker's`, {
    why: "other engines have other networks, name servers and firewall rules behind the same API",
    fix: "install Docker's engine, and set DOCKER_HOST to its socket or unset it",
  });

/**
 * Whether this host has the docker provider built from source. The client of the official one
 * negotiates the API version.
 */
const hasBuiltProvider = (): boolean => pulumiHome()?.built ?? false;

/** The newest API of the docker provider built here (offline/docker/api.go). */
const PROVIDER_API = "1.44";

/** Whether the engine accepts an API that the provider speaks. */
function judgeApi(facts: Facts): Finding[] {
  const { oldest } = engineApi(facts) ?? {};
  const minor = (version: string) => Number(version.split(".")[1]);
  if (oldest === undefined || !(minor(oldest) > minor(PROVIDER_API))) return [];
  const what = `the engine needs API ${oldest} or newer, and the docker provider supports up to ${PROVIDER_API}`;
  const why = "the engine refuses every request from Pulumi: client version is too old";
  const fix =
    'set "min-api-version": "1.24" in /etc/docker/daemon.json, or remove the current setting, then restart the engine: systemctl restart docker';
  return [problem("engine-api", what, { why, fix })];
}

/** Why an engine does not answer, from the output of `docker info`. */
function noAnswer(facts: Facts): Finding {
  const lines = [...engineErrors(facts), ...facts.all("engine.said")].filter(
    (line) => line.trim() !== "",
  );
  const said = lines.find((line) => /denied|connect|daemon/i.test(line)) ?? lines.at(-1);
  const refused = engineRefusal(lines.join("\n"), facts.get("engine.api"));
  if (refused) return { id: "engine", level: "problem", ...refused };
  if (/permission denied/i.test(said ?? "")) {
    const what = `user ${facts.get("user")?.split(" ")[1]} may not use the engine: permission denied on its socket`;
    return problem(
      "engine",
      what,
      "sudo usermod -aG docker $USER, then log in again; or run this as root",
    );
  }
  // Another address may lead to an engine in a virtual machine or on another host.
  const isDefaultSocket = /unix:\/\/(\/var)?\/run\/docker\.sock|%2Frun%2Fdocker\.sock/.test(
    said ?? "",
  );
  if (isDefaultSocket && facts.get("engine.daemonMissing") !== undefined) return engineGone(facts);
  const fix = "systemctl start docker; on this host npm run setup installs and starts one";
  return problem("engine", `no engine answers: ${said ?? "timeout"}`, fix);
}

function versions(version: string, labs: readonly LabName[]): Finding[] {
  const major = majorOf(version);
  return labs.flatMap((lab): Finding[] => {
    const { before } = needsOf(lab);
    if (!before) return [];
    const id = "engine-version";
    if (major === undefined) {
      return [
        skipped(
          id,
          `cannot determine whether lab ${lab} is supported on engine ${version}: ${before.because}`,
        ),
      ];
    }
    if (major < before.major) return [ok(id, `lab ${lab} is supported on engine ${version}`)];
    const fix = `take ${lab} out of dockernet:labs, or use an engine before ${before.major}`;
    return [
      problem(id, `lab ${lab} is not supported on engine ${version}: ${before.because}`, fix),
    ];
  });
}

/** Problems of engines whose containers are not on the host's own network, and of slow storage. */
function limits({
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
      "its AppArmor confinement blocks containers with no-new-privileges, which the labs use";
    const fix = "save what you need from it, then: snap remove docker; apt-get install docker.io";
    return [problem(id, "the engine is Ubuntu's snap", { why, fix })];
  }
  const rootless = (SecurityOptions ?? []).some((option) => option.includes("name=rootless"));
  const kind = rootless
    ? "rootless"
    : /Docker Desktop/.test(OperatingSystem)
      ? "Docker Desktop's"
      : undefined;
  const apart = {
    why: "its bridges are not on this host, so container addresses are unreachable and checks fail",
    fix: "use an engine that runs as root on Linux",
  };
  return [
    ...(kind === undefined ? [] : [warning(id, `the engine is ${kind}`, apart)]),
    ...(Driver === "vfs" ? [slowStorage] : []),
  ];
}

/** Whether SELinux confines the containers of an engine that is to run practice nodes. */
export function judgeSelinux(facts: Facts): Finding[] {
  if (!engineInfo(facts)?.SecurityOptions?.includes("name=selinux")) return [];
  const why =
    "a practice node mounts file systems and runs an engine, which the policy for containers may deny";
  const fix =
    "if a node does not start, see ausearch -m avc; semanage permissive -a container_t allows it";
  return [warning("selinux", "the engine confines its containers with SELinux", { why, fix })];
}

const slowStorage = warning("storage-driver", "the engine's storage driver is vfs", {
  why: "every container is a full copy of its image: this is slow and uses a lot of disk space",
  fix: 'set "storage-driver": "overlay2" in /etc/docker/daemon.json',
});
