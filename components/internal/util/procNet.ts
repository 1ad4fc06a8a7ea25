import { SocketAddress } from "node:net";

/**
 * Converts a hexadecimal address from /proc/net to the notation that `ss` uses. /proc prints each
 * group of four bytes as a little-endian number.
 */
export function addressInProc(hex: string): string {
  const bytes = Buffer.from(hex, "hex").swap32();
  if (bytes.length === 4 || /^0{16}FFFF0000/.test(hex)) return bytes.subarray(-4).join(".");
  return /^0+$/.test(hex) ? "*" : bracketedIpv6(bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:"));
}

/** Formats an IPv6 address in its shortest form, enclosed in brackets. */
export const bracketedIpv6 = (address: string): string =>
  `[${new SocketAddress({ address, family: "ipv6" }).address}]`;
