import {
  type Facts,
  type Finding,
  ok,
  problem,
  skipped,
  UNTIL_BOOT,
  warning,
} from "../../../components/internal/index.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import { RESTART_CAUTION } from "../../hosts/engineSettings.ts";
import { judgeFreeSpace, LAB_REMOVAL_CAUTION } from "./finding.ts";
import { modulesOf, needEngine, needsOf } from "./needs.ts";

const LEAST_DISK_MIB = 1024;
const LEAST_MEMORY_MIB = 512;

/**
 * Checks a host's kernel modules, disk space and memory. Also checks IP forwarding, AppArmor and
 * ping, unless the host has no Docker engine yet (`isBare`), because installing the engine sets
 * those up.
 */
export function judgeSystem(facts: Facts, labs: readonly LabName[], isBare = false): Finding[] {
  const findings = modulesOf(labs).map((name) => judgeModule(facts, name, withoutModule(name)));
  for (const lab of labs) {
    for (const [name, consequence] of Object.entries(needsOf(lab).without ?? {})) {
      const ifMissing = ok(
        "kernel-feature",
        `lab ${lab}: the kernel has no ${name}: ${consequence}`,
      );
      findings.push(judgeModule(facts, name, ifMissing));
    }
  }
  if (needEngine(labs) && !isBare) {
    findings.push(judgeForwarding(facts));
    findings.push(...judgeAppArmor(facts.get("apparmor")));
    findings.push(...judgePing(facts));
  }
  findings.push(...judgeRoom(facts));
  return findings;
}

/**
 * Warns if ping is missing. `up` installs ping only together with an engine, so a host that already
 * had Docker may lack ping.
 */
function judgePing(facts: Facts): Finding[] {
  if (facts.get("ping") !== "missing") return [];
  const why =
    "lab explain and lab capture --ping need ping, and so do the checks on a host without an overlay";
  return [warning("ping", "ping is not installed", { why, fix: "apt-get install iputils-ping" })];
}

/** Checks that the kernel has a module. `without` is the finding to return for a missing module. */
function judgeModule(facts: Facts, name: string, without: Finding): Finding {
  const state = facts.get(`module.${name}`);
  if (state === "available") return ok(without.id, `the kernel has ${name}`);
  return state === "missing" ? without : skipped(without.id, `kernel module ${name} not checked`);
}

function withoutModule(name: string): Finding {
  // A missing br_netfilter is only a warning. Packets between containers on one bridge then bypass
  // the firewall rules, but the labs still work.
  const level = name === "br_netfilter" ? warning : problem;
  const fix = `install the kernel's full package (Debian: linux-image-amd64), then: modprobe ${name}`;
  return level("kernel-module", `the kernel has no module ${name}`, fix);
}

/**
 * Warns if the kernel has br_netfilter, but has not loaded the module. A current Docker loads the
 * module only on demand, and the engine in a container cannot load any module.
 */
export function judgeBridgeFilter(facts: Facts): Finding[] {
  const isLoadable = facts.get("module.br_netfilter") === "available";
  if (!isLoadable || facts.get("bridge-filter") !== "off") return [];
  return [
    warning("bridge-filter", "the kernel module br_netfilter is not loaded", {
      why:
        "a practice node cannot load the module, " +
        "so its containers can reach each other through docker_gwbridge, unlike on a real host",
      fix: "modprobe br_netfilter",
      caution:
        "this machine's iptables rules then also filter the traffic within each of its bridges; " +
        UNTIL_BOOT.module,
    }),
  ];
}

/** Checks that the current user is root, for each lab whose scripts need root. */
export function judgeRoot(facts: Facts, labs: readonly LabName[]): Finding[] {
  const [uid, name] = facts.get("user")?.split(" ") ?? [];
  return labs.flatMap((lab): Finding[] => {
    const { root } = needsOf(lab);
    if (root === undefined) return [];
    if (uid === "0") return [ok("root", `the lab ${lab} has root ${root}`)];
    const fix = `run this as root, or take ${lab} out of dockernet:labs`;
    const what = `user ${name} is not root, which the lab ${lab} needs ${root}`;
    return [problem("root", what, { fix, caution: LAB_REMOVAL_CAUTION })];
  });
}

function judgeForwarding(facts: Facts): Finding {
  const id = "ip-forward";
  if (facts.get("forward") === "1") return ok(id, "IPv4 forwarding is on");
  return problem(id, "IPv4 forwarding is off (net.ipv4.ip_forward is 0)", {
    why: "containers cannot reach other hosts, and other hosts cannot reach published ports",
    fix: "sysctl -w net.ipv4.ip_forward=1",
    caution:
      "the host then also forwards its neighbours' packets, unless its firewall drops them; " +
      UNTIL_BOOT.setting,
  });
}

/**
 * Checks that apparmor_parser is installed if the kernel has AppArmor. Debian's Docker package only
 * recommends the package apparmor, so a host may lack the program.
 */
function judgeAppArmor(state: string | undefined): Finding[] {
  const id = "apparmor";
  if (state === "available") return [ok(id, "the engine can load AppArmor profiles")];
  if (state !== "missing") return [];
  const why =
    "the engine needs apparmor_parser to load its profile, " +
    "and cannot start containers without it";
  const fix = "apt-get install apparmor, then systemctl restart docker";
  return [
    problem(id, "the kernel has AppArmor, and the program apparmor_parser is missing", {
      why,
      fix,
      caution: RESTART_CAUTION,
    }),
  ];
}

function judgeRoom(facts: Facts): Finding[] {
  const [free, folder] = facts.get("disk")?.split(" ") ?? [];
  return [
    ...judgeFreeSpace(`free on the disk of ${folder}`, free, LEAST_DISK_MIB, (what) =>
      problem("disk", what, "docker system df shows what uses the space"),
    ),
    ...judgeFreeSpace("free memory", facts.get("memory"), LEAST_MEMORY_MIB, (what) =>
      warning("memory", what, "stop other programs, or give the host more memory"),
    ),
  ];
}

/** Checks that the proxies which the host and its engine use for downloads accept connections. */
export const judgeProxies = (facts: Facts): Finding[] =>
  facts.all("proxy").map((line): Finding => {
    const [whose, name, url, state] = line.split(" ");
    const proxy = `${whose === "engine" ? "the engine's " : ""}${name} is the proxy ${url}`;
    const id = "proxy";
    if (state === "open") return ok(id, `${proxy}, for downloads; requests to the labs bypass it`);
    if (state !== "shut") return skipped(id, `${proxy}; cannot determine whether it answers`);
    const why = "package and image downloads go through this proxy, and will fail";
    const where =
      whose === "engine"
        ? "systemctl cat docker shows where it is set"
        : "often /etc/environment or a profile";
    return warning(id, `${proxy}, which does not accept connections`, {
      why,
      fix: `correct or remove the proxy setting: ${where}`,
    });
  });
