/**
 * Maximum length of an interface name, in bytes: IFNAMSIZ without the terminating null byte
 * (netdevice(7)).
 */
const INTERFACE_BYTES = 15;
/**
 * Maximum length of a network namespace's name, in bytes. The name becomes a file name in
 * /run/netns, so NAME_MAX applies.
 */
const NAMESPACE_BYTES = 255;

export const interfaceNameProblem = (name: string): string | undefined =>
  isValidName(name, INTERFACE_BYTES)
    ? undefined
    : `expected an interface name of 1 to ${INTERFACE_BYTES} bytes without spaces, slashes and colons, got ${JSON.stringify(name)}`;

/** Returns an error message if `ip netns` would reject a namespace name, otherwise undefined. */
export const namespaceNameProblem = (name: string): string | undefined =>
  isValidName(name, NAMESPACE_BYTES)
    ? undefined
    : `expected a namespace name of 1 to ${NAMESPACE_BYTES} bytes without spaces, slashes and colons, got ${JSON.stringify(name)}`;

/**
 * Returns true for a valid interface or namespace name. A name must not start with a hyphen,
 * because commands would parse it as an option.
 */
const isValidName = (name: string, bytes: number) =>
  /^[^\s/:-][^\s/:]*$/.test(name) &&
  name !== "." &&
  name !== ".." &&
  Buffer.byteLength(name) <= bytes;
