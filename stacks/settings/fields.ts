import * as z from "zod";
import { isHostKey, isUser } from "../../components/host-script/sshOptions.ts";
import {
  cableProblem,
  hostAddress,
  isAddress,
  isHostOf,
  isInside,
  parseCidr,
  withoutPrefix,
} from "../../components/lib/cidr.ts";
import { LOOPBACK, reservedProblem } from "../../components/lib/util/ranges.ts";
import { expected } from "./words.ts";

/** Maximum number of practice nodes or user's hosts. */
export const MOST_HOSTS = 7;
/** The wildcard listen address. */
export const EVERY_ADDRESS = "0.0.0.0";
/** The name in settings for the host that runs Pulumi. */
export const LOCAL = "local";

export const block = (least: number, most: number) =>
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

/** Rejects a reserved host address. Loopback is allowed, since every host has it. */
export const hostAddressProblem = (address: string): string | undefined =>
  isAddress(address) && !isInside(LOOPBACK, address) ? reservedProblem(address) : undefined;

export const usable =
  (problemOf: (address: string) => string | undefined) =>
  (address: string, context: z.RefinementCtx) => {
    const problem = problemOf(address);
    if (problem) context.addIssue(problem);
  };

/** At least a /28: Docker needs room for a bridge and a few containers. */
export const network = {
  subnet: block(8, 28).optional().describe("Subnet of the lab's network"),
  gateway: z.ipv4(expected("an IPv4 address")).optional().describe("Address of its bridge"),
};

interface NetworkSettings {
  readonly subnet: string;
  /** The address of its bridge. */
  readonly gateway: string;
}

/** Fills in a network's defaults: `share` as the subnet, and its first address as the gateway. */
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

export const cable = z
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

/** A non-empty string. */
export const text = (what: string) => z.string(expected(what)).min(1, expected(what));

export const checksums = z.strictObject({
  amd64: text("a checksum").optional(),
  arm64: text("a checksum").optional(),
});

/** The archive to install Docker from, on a host with no engine and no suitable package. */
export const engineArchive = z.strictObject({
  version: text("a version")
    .optional()
    .describe("Docker version to install on a host that has no engine and no suitable package"),
  url: text("a URL")
    .optional()
    .describe(
      "URL of its archive, such as a mirror's, which may be a secret; by default Docker's download site",
    ),
  sha256: checksums
    .optional()
    .describe("Its checksums, `amd64` and `arm64`; built in for 20.10.24 and 28.5.2"),
});

const user = z
  .string(expected("a user"))
  .refine(isUser, expected("a user, without spaces, quotes or a leading hyphen"));
const keyFile = text("the path of a private key").refine(
  (path) => !/\p{Cc}/u.test(path),
  expected("a path"),
);

const hostName = expected("a name of 1 to 63 letters, digits and hyphens");

/** Only ed25519 host keys can be pinned. */
export const expectedHostKey = (whose: string): string =>
  `expected the ${whose}'s ed25519 host key, as ssh-keyscan -t ed25519 shows it`;
const hostKey = (whose: string) =>
  z
    .string({ error: expectedHostKey(whose) })
    .refine(isHostKey, expected("ssh-ed25519 and the key"));

/** A jump host. Omitted values come from the `ProxyJump` in `sshConfig`, if any. */
const jump = z.strictObject({
  address: z
    .string(expected("an address or name"))
    .regex(/^[A-Za-z0-9:][A-Za-z0-9.:_-]*$/, expected("an address or name"))
    .optional(),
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
 * One of the user's hosts. Omitted values come from `sshConfig`, an optional ssh_config(5) file.
 */
export const host = z.strictObject({
  name: z
    .string(hostName)
    .regex(/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/, hostName)
    .describe("Host name, also used to look it up in `sshConfig`"),
  address: z
    .ipv4(
      expected(
        "an IPv4 address of one of its interfaces (to log in by DNS name, set HostName in sshConfig)",
      ),
    )
    .superRefine(usable(hostAddressProblem))
    .describe("Address at which the other hosts reach it"),
  hostKey: hostKey("host")
    .optional()
    .describe(
      "Its ed25519 host key: `ssh-ed25519 AAAA…`; by default the one in your `known_hosts`",
    ),
  user: user
    .optional()
    .describe(
      "User to log in as; by default `root`, or with `sshConfig` the user that ssh would take",
    ),
  port: port.describe("Port of its SSH server; by default 22"),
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
