import { PORTS } from "../../../components/internal/index.ts";

/** A packet's source or destination: an IPv4 address, plus the port for TCP and UDP. */
export interface PacketEndpoint {
  readonly address: string;
  readonly port?: number | undefined;
}

export interface Packet {
  readonly protocol: "ARP" | "ICMP" | "TCP" | "UDP" | "other";
  readonly summary: string;
  readonly source: PacketEndpoint;
  readonly destination: PacketEndpoint;
  /**
   * A key that identifies the same packet in the captures of different interfaces. The key uses
   * only header fields that routing and NAT do not change.
   */
  readonly key: string;
  /** The outer UDP packet, if this packet was encapsulated in a VXLAN tunnel (RFC 7348). */
  readonly tunnel?: { readonly source: string; readonly destination: string; readonly vni: number };
}

/**
 * The link type for Ethernet in pcap-linktype(7). Interfaces with another link type, such as VPN
 * interfaces, carry IP packets without an Ethernet header.
 */
export const ETHERNET = 1;
const ICMP_TYPES: Readonly<Record<number, string>> = {
  0: "echo reply",
  3: "unreachable",
  8: "echo request",
  11: "time exceeded",
};
const TCP_FLAGS = ["FIN", "SYN", "RST", "PSH", "ACK"];

/**
 * Decodes a captured frame. A frame that is truncated, or is neither ARP nor IPv4, gets the
 * protocol `other`.
 */
export function decode(
  frame: Buffer,
  linkType = ETHERNET,
  tunnelPort: number = PORTS.vxlan,
): Packet {
  try {
    return (
      (linkType === ETHERNET ? ethernet(frame, tunnelPort) : ipv4(frame, tunnelPort)) ??
      other(frame)
    );
  } catch (error) {
    if (error instanceof RangeError) return other(frame);
    throw error;
  }
}

const addressAt = (bytes: Buffer, at: number): string =>
  [0, 1, 2, 3].map((each) => bytes.readUInt8(at + each)).join(".");
const macAt = (bytes: Buffer, at: number): string =>
  bytes.toString("hex", at, at + 6).replace(/..(?!$)/g, "$&:");

const other = (frame: Buffer): Packet => ({
  protocol: "other",
  summary: `frame of type 0x${frame.toString("hex", 12, 14)}, ${frame.length} bytes`,
  source: { address: macAt(frame, 6) },
  destination: { address: macAt(frame, 0) },
  key: frame.toString("hex", 0, 96),
});

function ethernet(frame: Buffer, tunnelPort: number): Packet | undefined {
  const type = frame.readUInt16BE(12);
  const body = frame.subarray(14);
  if (type === 0x0800) return ipv4(body, tunnelPort);
  if (type !== 0x0806) return undefined;
  const from = addressAt(body, 14);
  const to = addressAt(body, 24);
  const summary =
    body.readUInt16BE(6) === 1 ? `ARP who has ${to}?` : `ARP ${from} is at ${macAt(body, 8)}`;
  return {
    protocol: "ARP",
    summary,
    source: { address: from },
    destination: { address: to },
    key: body.toString("hex", 0, 28),
  };
}

function ipv4(bytes: Buffer, tunnelPort: number): Packet | undefined {
  if (bytes.readUInt8(0) >> 4 !== 4) return undefined;
  const from = addressAt(bytes, 12);
  const to = addressAt(bytes, 16);
  const protocolNumber = bytes.readUInt8(9);
  const body = bytes.subarray((bytes.readUInt8(0) & 15) * 4, bytes.readUInt16BE(2));
  const packet = (protocol: Packet["protocol"], summary: string, stableBytes = ""): Packet => {
    const portAt = (at: number) =>
      protocol === "TCP" || protocol === "UDP" ? body.readUInt16BE(at) : undefined;
    const key = `${summary} ${bytes.toString("hex", 2, 8)} ${stableBytes}`;
    return {
      protocol,
      summary,
      key,
      source: { address: from, port: portAt(0) },
      destination: { address: to, port: portAt(2) },
    };
  };
  if ((bytes.readUInt16BE(6) & 0x1fff) !== 0)
    return packet("other", `IP fragment, ${body.length} bytes`);
  if (protocolNumber === 1) {
    const type = body.readUInt8(0);
    return packet("ICMP", `ICMP ${ICMP_TYPES[type] ?? `type ${type}`}`, body.toString("hex", 6, 8));
  }
  if (protocolNumber === 6) {
    const flags = TCP_FLAGS.filter((_, bit) => body.readUInt8(13) & (1 << bit));
    const size = body.length - (body.readUInt8(12) >> 4) * 4;
    return packet(
      "TCP",
      `TCP ${flags.join(" ")}${size > 0 ? `, ${size} bytes` : ""}`,
      body.toString("hex", 4, 12),
    );
  }
  if (protocolNumber !== 17)
    return packet("other", `IP protocol ${protocolNumber}, ${body.length} bytes`);
  if (body.readUInt16BE(2) !== tunnelPort)
    return packet("UDP", `UDP, ${body.length - 8} bytes`, body.toString("hex", 8, 24));
  return {
    ...decode(body.subarray(16)),
    tunnel: { source: from, destination: to, vni: body.readUIntBE(12, 3) },
  };
}
