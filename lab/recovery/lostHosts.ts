import {
  type AskMachine,
  isSameMachine,
  knock,
  type Machine,
} from "../../components/host/index.ts";
import type { StoredResource } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import { machinesIn, missingMachines } from "./missingMachines.ts";
import { judgeLoss, type LossVerdict } from "./witness.ts";

export interface LostHost {
  /** As the user has named the host. */
  readonly host: string;
  readonly machines: readonly Machine[];
  readonly verdict: LossVerdict;
}

/** Judges the hosts that the user has declared lost, and throws if a host is alive. */
export async function lostHosts(
  hosts: readonly string[],
  state: readonly StoredResource[],
  ask: AskMachine,
  knockAt = knock,
): Promise<LostHost[]> {
  const named = await Promise.all(
    [...new Set(hosts)].map(async (host) => ({
      host,
      machines: await missingMachines(host, state, knockAt),
    })),
  );
  const missing = named.flatMap(({ machines }) => machines);
  const survivors = machinesIn(state).filter(
    (machine) => !missing.some((each) => isSameMachine(each, machine)),
  );
  const judged = named.map(async ({ host, machines }) => {
    const verdicts = await Promise.all(
      machines.map((machine) => judgeLoss(machine, { state, survivors, ask })),
    );
    const alive = verdicts.find(({ kind }) => kind === "alive");
    if (alive)
      throw new LabError(
        `${host} does not seem lost: ${alive.reason}. An impostor may know these ids too, so ` +
          "read /etc/ssh/ssh_host_ed25519_key.pub on the machine's console, set hostKey to that key, " +
          "and run pulumi up",
      );
    const verdict = verdicts.reduce((weakest, each) => (each.kind === "lost" ? weakest : each));
    return { host, machines, verdict };
  });
  return Promise.all(judged);
}
