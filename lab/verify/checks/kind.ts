import type { Check, CheckOf } from "../../../stacks/checks/kinds.ts";
import type { HostSessions } from "../../hosts/session.ts";
import type { ProbeResult } from "./from.ts";
import type { Participant } from "./participants.ts";

/** What `lab` does with the checks of a kind. */
export interface CheckImplementation<C> {
  /** How a check verifies its title, in a sentence without a full stop. */
  readonly how: string;
  /** Possible causes of a failure. */
  readonly mayBe: string;
  /**
   * Probes from outside; throws a ProbeError if that is impossible. The signal aborts it at once.
   * `slowness` multiplies its own timeouts.
   */
  probe(
    check: C,
    sessions: HostSessions,
    signal: AbortSignal,
    slowness: number,
  ): Promise<ProbeResult>;
  /**
   * The objects whose faults make a check fail.
   * @default - those that its fields name
   */
  participants?(check: C): readonly Participant[];
  /**
   * Whether its checks count requests or packets, so that no other check may run at the same time.
   * @default false
   */
  readonly runsAlone?: true;
  /**
   * Whether a check takes seconds even if it passes; such checks start early.
   * @default - never
   */
  isSlow?(check: C): boolean;
}

/** Defines the probe for a kind of check. */
export const checkKind = <K extends Check["kind"]>(
  kind: K,
  proof: CheckImplementation<CheckOf<K>>,
) => ({
  kind,
  ...proof,
  probe: (
    check: CheckOf<K>,
    sessions: HostSessions,
    signal = new AbortController().signal,
    slowness = 1,
  ) => proof.probe(check, sessions, signal, slowness),
});
