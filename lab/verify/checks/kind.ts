import type { Check, CheckOf } from "../../../stacks/checks/kinds.ts";
import type { HostSessions } from "../../hosts/session.ts";
import type { ProbeResult } from "./from.ts";
import type { Participant } from "./participants.ts";

/** Tells the `lab` command how to run and explain one kind of check, such as ping or dns. */
export interface CheckImplementation<C> {
  /**
   * The method that this kind of check uses, as a sentence without a full stop. `lab explain`
   * prints the sentence.
   */
  readonly how: string;
  /** The possible causes that `lab explain` lists when a check of this kind fails. */
  readonly mayBe: string;
  /**
   * Tests a check against the live hosts, and throws a ProbeError if the test cannot be run.
   * `signal` aborts the probe immediately. The probe must multiply any timeout that it sets by
   * `slowness`.
   */
  probe(
    check: C,
    sessions: HostSessions,
    signal: AbortSignal,
    slowness: number,
  ): Promise<ProbeResult>;
  /**
   * Returns the containers, networks, namespaces and hosts whose faults can make a check fail.
   * @default - the objects that the check's fields name
   */
  participants?(check: C): readonly Participant[];
  /**
   * True if checks of this kind must run one at a time, after the parallel checks, for example
   * because they count requests or packets.
   * @default false
   */
  readonly runsAlone?: true;
  /**
   * True if the check takes seconds even when it passes. `lab verify` starts slow checks first.
   * @default - never
   */
  isSlow?(check: C): boolean;
}

export const checkKind = <K extends Check["kind"]>(
  kind: K,
  implementation: CheckImplementation<CheckOf<K>>,
) => ({
  kind,
  ...implementation,
  probe: (
    check: CheckOf<K>,
    sessions: HostSessions,
    signal = new AbortController().signal,
    slowness = 1,
  ) => implementation.probe(check, sessions, signal, slowness),
});
