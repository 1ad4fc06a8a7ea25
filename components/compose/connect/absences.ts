import { REFUSED_CONNECTION_ADVICE } from "../../internal/ssh/advice.ts";
import type { LoginResponse } from "../../internal/ssh/response.ts";

export interface AskedHost {
  readonly name: string;
  /** Undefined if the login works. */
  readonly failure: LoginResponse | undefined;
  /** The advice for a machine that is lost for good. */
  readonly ifLost: string;
}

const WORKSTATION_ADVICE =
  "Check the workstation first: its network, its VPN, and whether the hosts' allow-list for SSH has its present address";

/** Returns the hosts that an update cannot use, and the lines that say why. */
export function judgeAbsences(hosts: readonly AskedHost[]): {
  readonly absent: string[];
  readonly lines: string[];
} {
  const isAllQuiet = hosts.every(
    ({ failure }) => failure?.kind === "silent" || failure?.kind === "cut off",
  );
  const absent = isAllQuiet ? hosts : hosts.filter(isAbsent);
  const lines = isAllQuiet ? linesIfAllQuiet(hosts) : absent.flatMap(linesOn);
  return { absent: absent.map(({ name }) => name), lines };
}

function isAbsent({ failure }: AskedHost): boolean {
  if (!failure || failure.isOfJump) return false;
  return ["silent", "refuses", "other key"].includes(failure.kind);
}

/** Several machines rarely fail at once, and a workstation that is cut off proves no loss. */
function linesIfAllQuiet(hosts: readonly AskedHost[]): string[] {
  const silences = hosts.map(({ name, failure }) => `${name} does not answer: ${failure?.reason}`);
  const [first, second] = hosts;
  const mayBeLost = !second && first?.failure?.kind === "silent";
  return [
    ...silences,
    WORKSTATION_ADVICE,
    ...(mayBeLost ? [`Then start ${first.name}. ${first.ifLost}`] : []),
  ];
}

function linesOn({ name, failure, ifLost }: AskedHost): string[] {
  if (failure?.kind === "refuses")
    return [
      `${name} refuses the connection: ${failure.reason}`,
      `Fix: ${REFUSED_CONNECTION_ADVICE}`,
    ];
  return [
    `${name} does not answer: ${failure?.reason}`,
    `Start ${name}, or correct its settings. ${ifLost}`,
  ];
}
