import { FIRST_RESPONSE_TIMEOUT_MS } from "../../internal/pulumi/probing.ts";

/** How long a responding host gets to finish all of its drift probes. */
const ALL_PROBES_MS = 30_000;

export interface ProbeDeadline {
  /** The longest time that a probe may run, however often the host answers. */
  readonly limitMs: number;
  /** Resolves with the reason once the time is up. */
  readonly passed: Promise<string>;
  /** Call this function for the host's first response, and for each probe's result. */
  readonly noteAnswer: () => void;
  readonly cancel: () => void;
}

/**
 * A preview gives up when the host has been silent for a while, so that a hanging engine costs
 * little time, but a slow host still shows the drift that the update will repair. An update has to
 * act on the results, so an update gives up early only if the host does not respond at all.
 */
export function startProbeDeadline(slowness: number, isPreview: boolean): ProbeDeadline {
  const limitMs = ALL_PROBES_MS * slowness;
  const silenceMs = FIRST_RESPONSE_TIMEOUT_MS * slowness;
  let end: (reason: string) => void = () => undefined;
  const passed = new Promise<string>((resolve) => {
    end = resolve;
  });
  const endAfter = (ms: number) =>
    setTimeout(() => end(`no answer within ${Math.round(ms / 1000)} s`), ms);
  const limitTimer = endAfter(limitMs);
  let silenceTimer = endAfter(silenceMs);
  return {
    limitMs,
    passed,
    noteAnswer: () => {
      clearTimeout(silenceTimer);
      if (isPreview) silenceTimer = endAfter(silenceMs);
    },
    cancel: () => {
      clearTimeout(limitTimer);
      clearTimeout(silenceTimer);
    },
  };
}
