import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";

const SWARM_POOL = "10.20.0.0/16";
const DROP_RULE = ["PREROUTING", "--destination", SWARM_POOL, "--jump", "DROP"];

const rawTable = (...words: string[]) => run("iptables", ["--wait", "--table", "raw", ...words]);

async function countDroppedPackets(): Promise<number> {
  const rules = await rawTable("--list-rules", "PREROUTING", "--verbose");
  const rule = rules.split("\n").find((line) => line.includes(SWARM_POOL)) ?? assert.fail(rules);
  return Number(/-c (\d+) /.exec(rule)?.[1]);
}

/**
 * Fails the suite if a test host sends a packet for an overlay address by its default route, where
 * a stranger could respond. The packets are dropped, so that they never leave this machine.
 */
export function expectNoStrayOverlayPackets(): void {
  before(() => rawTable("--insert", ...DROP_RULE));
  after(async () => {
    const dropped = await countDroppedPackets();
    await rawTable("--delete", ...DROP_RULE);
    assert.equal(dropped, 0, `packets for ${SWARM_POOL} have left a host by its default route`);
  });
}
