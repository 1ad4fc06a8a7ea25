import { Address4 } from "ip-address";

/** Error messages show at most this many characters of an invalid value. */
const LONGEST = 60;

const sizeOf = (prefix: number): number => 2 ** (32 - prefix);

/** Returns true if the text is an IPv4 address in dotted-decimal form, without a prefix length. */
export const isAddress = (address: string): boolean =>
  !address.includes("/") && Address4.isValid(address);

/** Parses an IPv4 address with a prefix length. Returns undefined for any other text. */
const parse = (text: string): Address4 | undefined =>
  text.includes("/") && Address4.isValid(text) ? new Address4(text) : undefined;

const shown = (text: string): string => JSON.stringify(text.slice(0, LONGEST));

/** Parses an IPv4 subnet in CIDR notation (RFC 4632); throws unless all host bits are zero. */
export function parseCidr(cidr: string): Address4 {
  const block = parse(cidr);
  if (!block) throw new Error(`expected an IPv4 subnet such as 172.20.8.0/24, got ${shown(cidr)}`);
  if (block.correctForm() === block.startAddress().correctForm()) return block;
  throw new Error(`expected the network address ${block.networkForm()}, got ${cidr}`);
}

/**
 * Returns the `index`-th host address of a subnet, counted from 1. Throws if the subnet is too
 * small. Docker assigns host address 1 to the bridge.
 */
export function hostAddress(cidr: string, index: number): string {
  const block = parseCidr(cidr);
  const isHost = Number.isInteger(index) && index >= 1 && index < sizeOf(block.subnetMask) - 1;
  if (!isHost) throw new Error(`${cidr} has no host ${index}`);
  return block.offset(index).correctForm();
}

/** Returns the `index`-th host address of a subnet, counted backwards from 1 for the last host. */
export const lastHostAddress = (cidr: string, index: number): string =>
  hostAddress(cidr, sizeOf(parseCidr(cidr).subnetMask) - 1 - index);

/** Returns an error message if a subnet has no `index`-th host address, otherwise undefined. */
export function hostProblem(cidr: string, index: number): string | undefined {
  try {
    hostAddress(cidr, index);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Returns true if `address` is in the subnet and is neither its network nor its broadcast address.
 */
export function isHostOf(cidr: string, address: string): boolean {
  const block = parseCidr(cidr);
  const ends = [block.startAddress(), block.endAddress()].map((end) => end.correctForm());
  return isInside(cidr, address) && !ends.includes(address);
}

/** Returns true if a subnet contains an address. */
export function isInside(cidr: string, address: string): boolean {
  const block = parseCidr(cidr);
  return isAddress(address) && new Address4(address).isInSubnet(block);
}

/** Returns the subnet of an address with prefix length: `192.168.1.0/24` for `192.168.1.1/24`. */
export function networkOf(addressWithPrefix: string): string {
  const block = parse(addressWithPrefix)?.networkForm();
  if (block !== undefined) return block;
  throw new Error(
    `expected an IPv4 address with prefix length such as 192.168.1.1/24, got ${shown(addressWithPrefix)}`,
  );
}

/** Strips the prefix length from an address: `192.168.1.1/24` becomes `192.168.1.1`. */
export const withoutPrefix = (addressWithPrefix: string): string =>
  addressWithPrefix.replace(/\/.*/, "");

/**
 * Validates the addresses, with prefix length, of the two ends of a veth pair. Returns an error
 * message unless the addresses are two different host addresses in the same subnet.
 */
export function cableProblem([one, other]: readonly [string, string]): string | undefined {
  try {
    const network = networkOf(one);
    const otherNetwork = networkOf(other);
    const nonHost = [one, other].find((each) => !isHostOf(network, withoutPrefix(each)));
    if (network !== otherNetwork)
      return `expected two addresses in the same subnet, got ${one} and ${other}`;
    if (nonHost !== undefined) return `expected a host address in ${network}, got ${nonHost}`;
    return one === other ? `expected two different addresses, got ${one} twice` : undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns true if two subnets share an address. */
export function overlap(a: string, b: string): boolean {
  const first = parseCidr(a);
  const second = parseCidr(b);
  return first.isInSubnet(second) || second.isInSubnet(first);
}

/** Returns true if all addresses of the subnet `part` are in the subnet `whole`. */
export const isPartOf = (whole: string, part: string): boolean =>
  parseCidr(part).isInSubnet(parseCidr(whole));

/** Returns the `index`-th subnet with prefix length `prefix` inside `cidr`, counted from 0. */
export function subBlock(cidr: string, prefix: number, index: number): string {
  const block = parseCidr(cidr);
  const size = sizeOf(prefix);
  if ((index + 1) * size > sizeOf(block.subnetMask))
    throw new Error(`${cidr} has no /${prefix} subnet ${index}`);
  return `${block.offset(index * size).correctForm()}/${prefix}`;
}
