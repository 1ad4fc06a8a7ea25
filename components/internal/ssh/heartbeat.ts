const BEAT_MS = 2_000;
const MISSED_BEATS = 5;

export interface Heartbeat {
  /** Call this function whenever the host sends anything. */
  readonly noteLife: () => void;
  readonly stop: () => void;
}

/**
 * Keeps a NAT from dropping an idle connection, and notices a dead connection. ssh's own
 * ServerAliveInterval has no effect on a connection that another ssh shares (ControlMaster).
 */
export function startHeartbeat(
  slowness: number,
  ping: () => void,
  onSilence: (seconds: number) => void,
): Heartbeat {
  const beatMs = BEAT_MS * slowness;
  // A clock would also count the time in which Node.js was too busy to read the replies.
  let unansweredBeats = 0;
  const timer = setInterval(() => {
    if (unansweredBeats === MISSED_BEATS) {
      onSilence(Math.ceil((MISSED_BEATS * beatMs) / 1000));
      return;
    }
    unansweredBeats += 1;
    ping();
  }, beatMs).unref();
  return {
    noteLife: () => {
      unansweredBeats = 0;
    },
    stop: () => clearInterval(timer),
  };
}
