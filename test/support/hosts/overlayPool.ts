import { run } from "../../../components/lib/util/run.ts";

const RULE = ["to", "10.20.0.0/16", "unreachable"];

/**
 * For a suite with `blocked` checks across hosts. Such a check sends to an overlay address from
 * outside of that overlay, so the packet takes the default route. This keeps packets for the
 * swarm's address pool on this machine.
 */
export function keepOverlayProbesInside(): void {
  before(() => run("ip", ["rule", "add", ...RULE]));
  after(() => run("ip", ["rule", "delete", ...RULE]));
}
