import { parseInterfaces } from "../../../hosts/interfaces.ts";
import { inOverlay } from "../../../hosts/overlayFacts.ts";
import { networkOf, running } from "../../../hosts/required.ts";
import { addressOf } from "../from.ts";
import { checkKind } from "../kind.ts";

/** Packets between these two containers must leave the first one's host as VXLAN. */

/** How many echo requests are sent to see whether they leave as VXLAN. */
const REQUESTS = 5;

export default checkKind("vxlan", {
  how: "packets that the network's VXLAN interface has sent are counted before and after echo requests (RFC 7348)",
  mayBe: "no forwarding entry for the other host, or UDP port 4789 closed between them",
  runsAlone: true,
  async probe({ from, to, network }, sessions) {
    const session = sessions(from.on);
    const { id } = await networkOf(session, network);
    const { name } = await running(session, from.container);
    const address = await addressOf(sessions, to);
    const script = `look() { inside ip -s -d -j link show type vxlan; }
    look; docker exec "$1" ping -c ${REQUESTS} -i 0.02 "$2" >/dev/null; look`;
    const printed = await session.runOrUndefined(inOverlay(id, script, name, address));
    const looks = (printed ?? "")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => parseInterfaces(line, "ip link"));
    const [before, after] = looks.map(([first]) => first?.link);
    if (!before || !after)
      return { passed: false, actual: `${network} has no VXLAN interface on ${from.on}` };
    const sent = (after.tx ?? 0) - (before.tx ?? 0);
    const found = `${sent} packets sent on VXLAN network ${after.vni}, for ${REQUESTS} requests`;
    return { passed: sent >= REQUESTS, actual: found };
  },
});
