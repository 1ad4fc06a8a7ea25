import {
  endpointOf,
  isAway,
  isSameMachine,
  knock,
  type Machine,
  machineOf,
  nameOfMachine,
  type Response,
  resourcesOn,
  usesSudo,
} from "../../components/host/index.ts";
import {
  EtcdMemberRecord,
  isSuperseded,
  MACHINE_LABEL,
  parseMachineId,
  type StoredResource,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { recordedNodeOf } from "./recordedSwarms.ts";
import { labelsOf, referenceTo } from "./state.ts";

/** Returns each machine with a pinned key once. `state` is in plain text. */
export function machinesIn(state: readonly StoredResource[]): Machine[] {
  // A provider may name a key file of another workstation, while a script's login has the key.
  const hasLogin = ({ access }: Machine) => "login" in access;
  const loginsFirst = (a: Machine, b: Machine) => Number(hasLogin(b)) - Number(hasLogin(a));
  const sudoFirst = (a: Machine, b: Machine) => Number(usesSudo(b)) - Number(usesSudo(a));
  const all = state
    .flatMap((each) => machineOf(each) ?? [])
    .filter(({ hostKey }) => hostKey)
    .sort((a, b) => loginsFirst(a, b) || sudoFirst(a, b));
  return all.filter((machine) => all.find((each) => isSameMachine(each, machine)) === machine);
}

/** Returns the words by which a user may know a machine. */
function namesOf(machine: Machine, state: readonly StoredResource[]): (string | undefined)[] {
  const own = resourcesOn(machine, state);
  const providers = own.map(referenceTo);
  const sites = state
    .filter(({ provider = "" }) => providers.includes(provider))
    .flatMap((each) => labelsOf(each)[MACHINE_LABEL] ?? []);
  return [
    machine.address,
    endpointOf(machine),
    ...sites.map((site) => parseMachineId(site).host),
    ...own.flatMap((each) => [
      machineOf(each)?.name,
      machineOf(each)?.identity,
      EtcdMemberRecord.read(each)?.memberName,
      recordedNodeOf(each)?.nodeName,
    ]),
  ];
}

/** A machine that does not answer the workstation with its recorded key. */
export interface MissingMachine extends Machine {
  readonly response: Response;
  /** True if Pulumi has replaced the machine's VM. */
  readonly isReplaced: boolean;
}

/**
 * Returns the recorded machines that `--lost HOST` means. Throws unless they are away. After a
 * failed update, the state may have both the lost machine and its successor under one name.
 */
export async function missingMachines(
  host: string,
  state: readonly StoredResource[],
  ask = knock,
): Promise<MissingMachine[]> {
  const all = machinesIn(state);
  const named = all.filter((machine) => namesOf(machine, state).includes(host));
  if (named.length === 0) {
    const names = [...new Set(all.map((machine) => nameOfMachine(machine, state)))].sort();
    throw new LabError(
      `the state has nothing on a host ${host}. Its hosts: ${names.join(", ") || "none"}`,
    );
  }
  const responses = await Promise.all(
    named.map(async (machine) => ({ machine, ...(await ask(machine)) })),
  );
  const unclear = responses.find(({ kind }) => kind === "unclear");
  if (unclear) throw new LabError(`cannot tell whether ${host} is lost: ${unclear.reason}`);

  const living = responses.filter((each) => !isAway(each)).map(({ machine }) => machine);
  // A new VM may have the injected host key of the VM that Pulumi has replaced.
  const hasBeenReplaced = ({ vmId, vmSerial }: Machine): boolean => {
    if (vmId === undefined || vmSerial === undefined) return false;
    const isIdInUse = state.some((each) => each.id === vmId && !each.delete);
    return !isIdInUse || isSuperseded(vmId, vmSerial, state);
  };
  const lost = responses
    .filter(({ machine }) =>
      hasBeenReplaced(machine)
        ? !living.includes(machine)
        : !living.some(({ hostKey }) => hostKey === machine.hostKey),
    )
    .map(({ machine, ...response }) => ({
      ...machine,
      response,
      isReplaced: hasBeenReplaced(machine),
    }));
  if (lost.length === 0)
    throw new LabError(
      `${host} still answers with its recorded host key, at ${living.map(endpointOf).join(", ")}. ` +
        "To give that machine up, turn it off first",
    );
  const endpoints = new Set(lost.map(endpointOf));
  if (endpoints.size > 1 && new Set(lost.map(({ hostKey }) => hostKey)).size > 1)
    throw new LabError(
      `${host} may mean several machines; name one of ${[...endpoints].join(", ")}`,
    );
  return lost;
}
