import { poll } from "../../../../components/internal/index.ts";
import { checkKind } from "../kind.ts";
import { probeReach } from "../reachProbe.ts";

/**
 * How long to wait for the target to listen. A service without a health check may still be starting
 * after `pulumi up` has finished.
 */
const STARTING_MS = 8_000;

export default checkKind("reach", {
  how:
    "a temporary container in the sender's network namespace connects to " +
    "each address of the target, and to its published ports",
  mayBe:
    "a network that was connected or disconnected, a published port, a firewall rule, " +
    "or a target that does not listen",
  isSlow: () => true,
  async probe(check, sessions, signal) {
    const { breaches, tried } = await poll(() => probeReach(check, sessions), {
      until: ({ breaches }) => breaches.every(({ id }) => id !== "listener-missing"),
      end: Date.now() + STARTING_MS,
      pauseMs: 500,
      signal,
    });
    if (breaches.length === 0) return { passed: true, actual: tried };
    return { passed: false, actual: breaches.map(({ what }) => what).join("; ") };
  },
});
