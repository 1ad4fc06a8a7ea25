import { PORTS } from "../../../components/internal/index.ts";
import type { Packet, PacketEndpoint } from "../../network/capture/decode.ts";
import type { Journey } from "../../network/capture/journeys.ts";
import { table } from "./table.ts";

/** One captured packet with every hop that saw the packet, as `lab capture --json` prints it. */
export interface PacketReport {
  readonly number: number;
  readonly protocol: Packet["protocol"];
  readonly summary: string;
  readonly hops: readonly ReportedHop[];
}

export interface ReportedHop {
  readonly at: string;
  readonly node: string;
  /** When the hop saw the packet, in seconds since the epoch, by the clock of the hop's host. */
  readonly time: number;
  readonly source: string;
  readonly destination: string;
  /**
   * True if the packet's source or destination changed since the previous hop, which indicates NAT.
   */
  readonly nat: boolean;
  readonly tunnel: Packet["tunnel"];
}

const endpointText = ({ address, port }: PacketEndpoint): string =>
  port === undefined ? address : `${address}:${port}`;
const endsOf = ({ source, destination }: Packet): string =>
  `${endpointText(source)} ${endpointText(destination)}`;

export function reportOf({ number, sightings }: Journey): PacketReport {
  const { protocol = "other", summary = "" } = sightings[0]?.packet ?? {};
  const hops = sightings.map(({ place, frame, packet }, index) => ({
    at: place.name,
    node: place.node,
    time: frame.time / 1e6,
    source: endpointText(packet.source),
    destination: endpointText(packet.destination),
    nat: endsOf(packet) !== endsOf(sightings[index - 1]?.packet ?? packet),
    tunnel: packet.tunnel,
  }));
  return { number, protocol, summary, hops };
}

export function hopText({ source, destination, nat, tunnel }: ReportedHop): string {
  const outer =
    tunnel && `in UDP ${tunnel.source} > ${tunnel.destination}:${PORTS.vxlan}, VXLAN ${tunnel.vni}`;
  return [`${source} > ${destination}`, nat && "NAT", outer].filter(Boolean).join("  ");
}

export const reportText = ({ number, summary, hops }: PacketReport): string =>
  `${number}. ${summary}\n${table(hops.map((hop) => [`   ${hop.at}`, hopText(hop)]))}`;
