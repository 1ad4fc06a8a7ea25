import * as z from "zod";
import {
  cableProblem,
  expected,
  hostAddress,
  isAddress,
  isHostKey,
  isHostOf,
  isInside,
  isUser,
  LOOPBACK,
  parseCidr,
  reservedProblem,
  text,
  withoutPrefix,
} from "../../components/internal/index.ts";

/** The maximum number of hosts in an environment, whether practice nodes or the user's hosts. */
export const MAX_HOSTS = 7;
/** The wildcard address, which listens on all of a host's IPv4 addresses. */
export const EVERY_ADDRESS = "0.0.0.0";
/** The host name that stands for the workstation in the settings. */
export const LOCAL = "local";

export const subnetSchema = (least: number, most: number) =>
  z.string(expected("an IPv4 subnet such as 172.20.8.0/24")).superRefine((value, context) => {
    try {
      const { subnetMask: prefix } = parseCidr(value);
      if (prefix < least || prefix > most) {
        context.addIssue(`expected a subnet of /${least} to /${most}, got ${value}`);
        return;
      }
      const problem = reservedProblem(value);
      if (problem) context.addIssue(problem);
    } catch (error) {
      context.addIssue((error as Error).message);
    }
  });

/**
 * Returns an error message if a host's IP address is in a special-purpose range, such as link-local
 * or multicast. Loopback addresses are allowed, because every host has them.
 */
export const hostAddressProblem = (address: string): string | undefined =>
  isAddress(address) && !isInside(LOOPBACK, address) ? reservedProblem(address) : undefined;

export const addressRefinement =
  (problemOf: (address: string) => string | undefined) =>
  (address: string, context: z.RefinementCtx) => {
    const problem = problemOf(address);
    if (problem) context.addIssue(problem);
  };

/**
 * The settings of a lab's bridge network. The subnet must be a /28 or larger, because Docker needs
 * addresses for the bridge and a few containers.
 */
export const network = {
  subnet: subnetSchema(8, 28).optional().describe("Subnet of the lab's network"),
  gateway: z
    .ipv4(expected("an IPv4 address"))
    .optional()
    .describe("Address of the bridge of the lab's network"),
};

interface NetworkSettings {
  readonly subnet: string;
  /** The address of the network's bridge interface. */
  readonly gateway: string;
}

/**
 * Fills in a network's defaults: the subnet defaults to `share`, the lab's allocated subnet, and
 * the gateway defaults to the subnet's first host address.
 */
export function withNetwork(own: Partial<NetworkSettings>, share: string): NetworkSettings {
  const subnet = own.subnet ?? share;
  return { subnet, gateway: own.gateway ?? hostAddress(subnet, 1) };
}

export const networkProblems = ({ subnet, gateway }: NetworkSettings): string[] =>
  isHostOf(subnet, gateway)
    ? []
    : [`gateway: expected a host address in ${subnet}, got ${gateway}`];

export const port = z
  .int(expected("a whole number"))
  .min(1, expected("a port from 1 to 65535"))
  .max(65_535, expected("a port from 1 to 65535"))
  .optional();

const addressWithPrefix = z.string(expected("an IPv4 address with prefix length"));

export const vethAddressesSchema = z
  .tuple([addressWithPrefix, addressWithPrefix], expected("two IPv4 addresses with prefix length"))
  .superRefine((addresses, context) => {
    const problem =
      cableProblem(addresses) ??
      addresses.flatMap((each) => reservedProblem(withoutPrefix(each)) ?? [])[0];
    if (problem) context.addIssue(problem);
  })
  .readonly();

const mtuRange = expected("576 to 65485 bytes");
export const mtu = z
  .int(expected("a whole number"))
  .min(576, mtuRange)
  .max(65_485, mtuRange)
  .optional()
  .describe(
    "MTU of the path between the hosts; containers get 50 bytes less. Defaults to the MTU of the hosts' interfaces",
  );

export const checksums = z.strictObject({
  amd64: text("a checksum").optional(),
  arm64: text("a checksum").optional(),
});

/**
 * Settings for installing Docker from an archive, on a host that has no engine and no suitable
 * package.
 */
export const engineArchive = z.strictObject({
  version: text("a version")
    .optional()
    .describe("Docker version to install on a host that has no engine and no suitable package"),
  url: text("a URL")
    .optional()
    .describe(
      "URL of the Docker archive, for example on a mirror, which may be a secret; " +
        "by default Docker's download site",
    ),
  sha256: checksums
    .optional()
    .describe(
      "Checksums of the archive for `amd64` and `arm64`; built in for 20.10.24, 28.5.2 and 29.10.2",
    ),
});

const user = z
  .string(expected("a user"))
  .refine(isUser, expected("a user, without spaces, quotes or a leading hyphen"));
const keyFile = text("the path of a private key").refine(
  (path) => !/\p{Cc}/u.test(path),
  expected("a path"),
);

const addressOrName = z
  .string(expected("an address or name"))
  .regex(/^[A-Za-z0-9:][A-Za-z0-9.:_-]*$/, expected("an address or name"));

const hostName = expected("a name of 1 to 63 letters, digits and hyphens");

/**
 * Returns the error message for a missing SSH host key. The message asks for ed25519, because no
 * other key type can be pinned.
 */
export const expectedHostKey = (whose: string): string =>
  `expected the ${whose}'s ed25519 host key, as in /etc/ssh/ssh_host_ed25519_key.pub on that machine`;
const hostKey = (whose: string) =>
  z
    .string({ error: expectedHostKey(whose) })
    .refine(isHostKey, expected("ssh-ed25519 and the key"));

/**
 * The settings of a jump host. Omitted values come from the host's `ProxyJump` in `sshConfig`, if
 * present.
 */
const jump = z.strictObject({
  address: addressOrName.optional(),
  user: user.optional(),
  port,
  keyFile: keyFile.optional(),
  hostKey: hostKey("jump host").optional(),
});

const factor = expected("a number from 1 to 20");
const slowness = z.number(factor).min(1, factor).max(20, factor).default(1);

export const nodeSlowness = slowness.describe(
  "Multiplier for timeouts of practice nodes that are containers, for a busy machine",
);

/**
 * The settings of one of the user's hosts. Omitted values come from the ssh_config(5) file that the
 * optional setting `sshConfig` names.
 */
export const host = z.strictObject({
  name: z
    .string(hostName)
    .regex(/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/, hostName)
    .describe("Name of the host, also used to look up the host in `sshConfig`"),
  address: z
    .ipv4(
      expected("an IPv4 address of one of its interfaces (to log in by DNS name, set sshAddress)"),
    )
    .superRefine(addressRefinement(hostAddressProblem))
    .describe("Address at which the other hosts reach this host"),
  sshAddress: addressOrName
    .optional()
    .describe(
      "Address or DNS name for SSH, such as a cloud VM's public address; by default `address`",
    ),
  hostKey: hostKey("host")
    .optional()
    .describe(
      "The host's ed25519 key: `ssh-ed25519 AAAA…`; by default the key in your `known_hosts`",
    ),
  user: user
    .optional()
    .describe(
      "User to log in as; by default `root`, or with `sshConfig` the user that ssh would use",
    ),
  port: port.describe("Port of the host's SSH server; by default 22"),
  keyFile: keyFile
    .optional()
    .describe(
      "Private key, which is stored in the state as a secret. Without it the SSH agent is used, and no key is stored",
    ),
  sshConfig: text("the path of a file")
    .optional()
    .describe(
      "A file such as `~/.ssh/config` that supplies omitted settings, including `ProxyJump`",
    ),
  jump: jump.optional().describe("Jump host"),
  sudo: z.boolean().default(false).describe("Whether `user` needs `sudo -n` to be root"),
  slowness: slowness.describe(
    "Multiplier for timeouts, for a slow host such as an emulated machine",
  ),
  gone: z
    .boolean()
    .default(false)
    .describe("The host no longer exists: `up` drops its resources from the state"),
});

export type HostSettings = z.infer<typeof host>;
