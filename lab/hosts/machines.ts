import * as z from "zod";
import {
  type FactScript,
  type Facts,
  readFacts,
  shellScript,
} from "../../components/internal/index.ts";
import type { Topology } from "../../stacks/topology/topology.ts";
import type { HostSession } from "./session.ts";

/** The VM states that the function `machine_state` in components/practice/vm/health.sh prints. */
const State = z.enum(["running", "stopped", "unsupervised", "disconnected", "damaged"]);

export interface Machine {
  readonly name: string;
  readonly owner: string;
  /** The VM's state. `gone` means that the VM does not exist on this host at all. */
  readonly state: z.infer<typeof State> | "gone";
  /** A description of the VM's problem, or empty if the VM is running. */
  readonly what: string;
}

export const MACHINE_FACTS: FactScript = {
  script: new URL("machines.sh", import.meta.url),
  call: "machines",
};

const SCRIPT = shellScript([MACHINE_FACTS]);
/**
 * The timeout for listing the VMs. The timeout is long because the script checks the disk image of
 * each VM that is not running.
 */
const TIMEOUT_MS = 60_000;

/**
 * Parses the VM list that {@link MACHINE_FACTS} printed. Returns undefined if the user would have
 * to be root to inspect the VMs.
 */
export function parseMachines(facts: Facts): Machine[] | undefined {
  if (facts.get("machine.hidden") !== undefined) return undefined;
  return facts.all("machine").flatMap((line): Machine[] => {
    const [, name = "", owner = "", word, what = ""] = /^(\S+) (\S+) (\S+) ?(.*)$/.exec(line) ?? [];
    const state = State.safeParse(word);
    return state.success ? [{ name, owner, state: state.data, what }] : [];
  });
}

/** Lists the virtual machines on a host. Returns undefined if the VMs cannot be inspected. */
const readMachines = async (session: HostSession): Promise<Machine[] | undefined> =>
  session.run(["sh", "-c", SCRIPT], TIMEOUT_MS).then(
    (printed) => parseMachines(readFacts(printed)),
    () => undefined,
  );

/**
 * Returns a map from each host name in an environment to the name of the virtual machine that runs
 * that host.
 */
export const machineNames = ({ nodes }: Pick<Topology, "nodes">): ReadonlyMap<string, string> => {
  const machineByHost = new Map<string, string>();
  for (const { kind, name, facts } of nodes) {
    if (kind === "host" && facts.machine) machineByHost.set(name, facts.machine);
  }
  return machineByHost;
};

export interface HostMachine extends Machine {
  readonly host: string;
}

/**
 * Returns each VM that an environment should have, with its host name and observed state. A VM that
 * is missing from the observed VMs (`seen`) gets the state `gone`. Returns undefined if the VMs
 * could not be inspected.
 */
export const expectedMachines = (
  names: ReadonlyMap<string, string>,
  owner: string,
  seen: readonly Machine[] | undefined,
): HostMachine[] | undefined =>
  seen &&
  [...names].map(([host, name]): HostMachine => {
    const found = seen.find((each) => each.name === name && each.owner === owner);
    return { host, ...(found ?? { name, owner, state: "gone", what: "not found on this host" }) };
  });

/** Returns the state of an environment's VMs. Without root or an answer, the list is empty. */
export async function machinesOf(
  session: HostSession,
  owner: string,
  names: ReadonlyMap<string, string>,
): Promise<HostMachine[]> {
  if (names.size === 0) return [];
  return expectedMachines(names, owner, await readMachines(session)) ?? [];
}
