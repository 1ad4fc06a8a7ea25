import {
  type FactScript,
  type Facts,
  type Finding,
  ok,
  problem,
  skipped,
  warning,
} from "../../../components/internal/index.ts";
import { VM_DEFAULTS } from "../../../components/practice/index.ts";
import type { HostMachine } from "../../hosts/machines.ts";
import { machineTitle } from "../../verify/findings/machine.ts";
import { judgeFreeSpace } from "./finding.ts";

/** The script that probes whether the workstation can run virtual machines. */
export const VM_FACTS: FactScript = {
  script: new URL("../../hosts/vms.sh", import.meta.url),
  call: "vms",
};

/** The disk space to allow for the shared base disk, and for each virtual machine's own disk. */
const BASE_MIB = 2048;
const OWN_MIB = 1024;
const NO_VMS = "set dockernet:overlay practiceNodes: container";

/** Checks that the workstation can run `count` virtual machines. */
export function judgeVms(facts: Facts, count: number): Finding[] {
  const [uid, name] = facts.get("user")?.split(" ") ?? [];
  const machine = facts.get("vm.machine") ?? "x86_64";
  const missing = facts.all("vm.missing");
  const fewer = { fix: "set a smaller overlay.nodes" };
  const notRoot = `user ${name} is not root, which virtual machines need for their interfaces`;
  const otherMachine = `virtual machines need an x86_64 host, and this is ${machine}`;
  const findings: Finding[] = [];
  if (uid !== "0") findings.push(problem("root", notRoot, `run this as root, or ${NO_VMS}`));
  if (machine !== "x86_64") findings.push(problem("vm", otherMachine, NO_VMS));
  if (missing.length === 0) {
    findings.push(ok("vm", "QEMU is installed"));
  } else {
    const what = `virtual machines need missing packages: ${missing.join(", ")}`;
    const fix = `apt-get install --no-install-recommends ${missing.join(" ")}`;
    findings.push(problem("vm", what, fix));
  }
  return [
    ...findings,
    judgeKvm(facts.get("vm.kvm")),
    ...judgeFreeSpace(
      `free memory for ${count} virtual machines`,
      facts.get("memory"),
      count * VM_DEFAULTS.memoryMiB,
      (what) => warning("memory", what, fewer),
    ),
    ...judgeFreeSpace(
      `free in /var/lib for ${count} virtual machines`,
      facts.get("vm.disk"),
      BASE_MIB + count * OWN_MIB,
      (what) => warning("disk", what, fewer),
    ),
  ];
}

/**
 * Reports the state of each of an environment's virtual machines. `machines` is undefined if the
 * doctor does not run as root, and so cannot inspect the machines.
 */
export function judgeMachines(
  machines: readonly HostMachine[] | undefined,
  environment: string,
): Finding[] {
  const id = "vm-state";
  if (machines === undefined) return [skipped(id, "virtual machines not checked: needs root")];
  return machines.map((machine): Finding => {
    const what = machineTitle(machine);
    if (machine.state === "running") return ok(id, what);
    return machine.state === "damaged" || machine.state === "gone"
      ? problem(id, what, `npx lab recover ${environment}, which recreates it with an empty disk`)
      : warning(id, what, `npx pulumi up -s ${environment}, which starts it with its disk`);
  });
}

function judgeKvm(state: string | undefined): Finding {
  const id = "kvm";
  if (state === "works") return ok(id, "KVM works");
  if (state !== "broken" && state !== "missing") {
    return skipped(id, "KVM not tried: there is no kernel yet to try it with");
  }
  const what =
    state === "missing"
      ? "no KVM: /dev/kvm is missing"
      : "KVM does not work: no kernel starts with it";
  const why =
    "virtual machines run in software emulation, about ten times slower: a minute or two to boot";
  return warning(id, what, { why, fix: `accept the slowdown, or ${NO_VMS}` });
}
