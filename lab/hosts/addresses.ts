import { isInside, PRIVATE } from "../../components/internal/index.ts";

/**
 * Returns the private range (RFC 1918) that contains an address, or undefined if the address is not
 * private.
 */
export const privateRange = (address: string): string | undefined =>
  PRIVATE.find((range) => isInside(range, address));

/** IPv4 ranges with a special purpose (RFC 6890), each with a description for users. */
const SPECIAL = [
  ["127.0.0.0/8", "a loopback address: always the local host"],
  ["169.254.0.0/16", "a link-local address: valid on one link only"],
  ["224.0.0.0/4", "a multicast address: many hosts at once"],
] as const;

/**
 * Describes for users whether an IPv4 address is private, loopback, link-local, multicast or
 * public.
 */
export function addressClass(address: string): string {
  const range = privateRange(address);
  if (range) return `a private address, in ${range} (RFC 1918): it needs NAT to reach the internet`;
  const special = SPECIAL.find(([block]) => isInside(block, address));
  return special ? special[1] : "a public address";
}
