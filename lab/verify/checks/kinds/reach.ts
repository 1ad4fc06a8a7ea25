import { setTimeout } from "node:timers/promises";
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
    const end = Date.now() + STARTING_MS;
    for (;;) {
      const { breaches, tried } = await probeReach(check, sessions);
      if (breaches.length === 0) return { passed: true, actual: tried };
      const mayBeStarting =
        breaches.some(({ id }) => id === "listener-missing") && Date.now() < end;
      if (!mayBeStarting)
        return { passed: false, actual: breaches.map(({ what }) => what).join("; ") };
      await setTimeout(500, undefined, { signal });
    }
  },
});
