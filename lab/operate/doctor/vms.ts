import { VM_DEFAULTS } from "../../../components/practice-vm/defaults.ts";
import type { FactScript, Facts } from "../../hosts/facts.ts";
import { type Finding, ok, problem, skipped, warning } from "../../hosts/finding.ts";
import type { HostMachine } from "../../hosts/machines.ts";
import { machineTitle } from "../../verify/findings/machine.ts";
import { room } from "./finding.ts";

/** Probes whether this host can run virtual machines. */
export const VM_FACTS: FactScript = {
  script: new URL("../../hosts/vms.sh", import.meta.url),
  call: "vms",
};

/** Sizes of the shared base disk, and of each machine's own disk. */
const BASE_MIB = 2048;
const OWN_MIB = 1024;
const NO_VMS = "set dockernet:overlay practiceNodes: container";

/** Whether this host can run so many virtual machines. */
export function judgeVms(facts: Facts, count: number): Finding[] {
  const [uid, name] = facts.get("user")?.split(" ") ?? [];
  const machine = facts.get("vm.machine") ?? "x86_64";
  const missing = facts.all("vm.missing");
  const fewer = { fix: "set a smaller overlay.nodes" };
  const notRoot = `user ${name} is not root, which virtual machines need for their interfaces`;
  const otherMachine = `virtual machines need an x86_64 host, and this is ${machine}`;
  return [
    ...(uid === "0" ? [] : [problem("root", notRoot, `run this as root, or ${NO_VMS}`)]),
    ...(machine === "x86_64" ? [] : [problem("vm", otherMachine, NO_VMS)]),
    missing.length === 0
      ? ok("vm", "QEMU is installed")
      : problem(
          "vm",
          `virtual machines need missing packages: ${missing.join(", ")}`,
          `apt-get install --no-install-recommends ${missing.join(" ")}`,
        ),
    judgeKvm(facts.get("vm.kvm")),
    ...room(
      `free memory for ${count} virtual machines`,
      facts.get("memory"),
      count * VM_DEFAULTS.memoryMiB,
      (what) => warning("memory", what, fewer),
    ),
    ...room(
      `free in /var/lib for ${count} virtual machines`,
      facts.get("vm.disk"),
      BASE_MIB + count * OWN_MIB,
      (what) => warning("disk", what, fewer),
    ),
  ];
}

/** Checks an environment's virtual machines. `machines` is undefined without root. */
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
