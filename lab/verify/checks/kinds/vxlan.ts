import { parseInterfaces } from "../../../hosts/interfaces.ts";
import { inOverlay } from "../../../hosts/overlayFacts.ts";
import { requireNetwork, requireRunningContainer } from "../../../hosts/required.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";

/** How many pings the check sends to verify that packets leave the sender's host as VXLAN. */
const REQUESTS = 5;

export default checkKind("vxlan", {
  how:
    "packets that the network's VXLAN interface has sent are " +
    "counted before and after echo requests (RFC 7348)",
  mayBe: "no forwarding entry for the other host, or UDP port 4789 blocked between the hosts",
  runsAlone: true,
  async probe({ from, to, network }, sessions) {
    const session = sessions(from.on);
    const { id } = await requireNetwork(session, network);
    const { name } = await requireRunningContainer(session, from.container);
    const address = await addressOf(sessions, to);
    const script = `look() { inside ip -s -d -j link show type vxlan; }
    look; docker exec "$1" ping -c ${REQUESTS} -i 0.02 "$2" >/dev/null; look`;
    const printed = await session.runOrUndefined(inOverlay(id, script, name, address));
    const samples = (printed ?? "")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => parseInterfaces(line, "ip link"));
    const [before, after] = samples.map(([first]) => first?.link);
    if (!before || !after)
      return { passed: false, actual: `${network} has no VXLAN interface on ${from.on}` };
    const sent = (after.tx ?? 0) - (before.tx ?? 0);
    const found = `${sent} packets sent on VXLAN network ${after.vni}, for ${REQUESTS} requests`;
    return { passed: sent >= REQUESTS, actual: found };
  },
});
