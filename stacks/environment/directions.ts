import { isAddress, isInside } from "../../components/lib/cidr.ts";
import { word } from "../../components/lib/util/quote.ts";
import { LOOPBACK } from "../../components/lib/util/ranges.ts";
import { reachableAddress } from "../settings/config.ts";
import { EVERY_ADDRESS } from "../settings/fields.ts";
import type { OwnHost } from "../settings/hosts.ts";
import { publishAddressOn } from "../settings/placement.ts";
import { nodeAddresses } from "../settings/practiceNodes.ts";
import type { Config } from "../settings/resolved.ts";
import type { HostName } from "../topology/parts.ts";

/** How the user gets to a lab's services. */
export interface Directions {
  /** URLs by service name. */
  readonly urls: Readonly<Record<string, string>>;
  /**
   * What a URL cannot say, in a sentence each.
   * @default - nothing
   */
  readonly notes?: readonly string[];
}

/** Below this port only root may listen, so a tunnel begins at another one. */
const FIRST_USER_PORT = 1024;

/** How to open a page that a host publishes on a port, from the host that runs Pulumi. */
export function directionsTo(
  config: Config,
  service: string,
  on: HostName,
  port: number,
  publishAddress = publishAddressOn(config, on),
): Directions {
  const { hosts, nodes } = config;
  const at = (address = "") => ({ [service]: `http://${bracketed(address)}:${port}/` });
  if (on === undefined) return { urls: at(reachableAddress(publishAddress)) };
  const host = hosts.find(({ name }) => name === on);
  if (!host && isLoopback(publishAddress))
    return { urls: {}, notes: [`${service}: port ${port} is on the loopback of ${on}`] };
  if (!host) return { urls: at(nodeAddresses(nodes)[on]) };

  const near = port < FIRST_USER_PORT ? 8000 + port : port;
  const forward = `${near}:${reachableAddress(publishAddress)}:${port}`;
  const tunnel = `run ssh -N -L ${forward} ${destinationOf(host)} and open http://127.0.0.1:${near}/`;
  if (isLoopback(publishAddress)) {
    // A Compose file may name the address itself.
    const setting =
      publishAddress === config.publishAddress
        ? "Set dockernet:publishAddress"
        : "Set the port's address";
    return {
      urls: {},
      notes: [
        `${service}: port ${port} is on the loopback of ${on}. ${setting} to ${EVERY_ADDRESS}, or ${tunnel}`,
      ],
    };
  }
  // A login at the loopback is a forwarded port of a local virtual machine, which forwards no
  // other.
  const isDirect = !host.jump && !isLoopback(host.ssh.address);
  const own = isDirect ? host.ssh.address : host.address;
  const urls = at(publishAddress === EVERY_ADDRESS ? own : publishAddress);
  return isDirect
    ? { urls }
    : { urls, notes: [`${service}: if you have no route to ${on}, ${tunnel}`] };
}

const isLoopback = (address: string): boolean =>
  isAddress(address) ? isInside(LOOPBACK, address) : ["localhost", "::1"].includes(address);

const bracketed = (address: string): string => (address.includes(":") ? `[${address}]` : address);

/** Without a key file, which differs between the users of an environment. */
const destinationOf = ({ ssh: { user, address, port }, jump }: OwnHost): string =>
  [
    ...(jump ? ["-J", `${jump.user}@${bracketed(jump.address)}:${jump.port}`] : []),
    ...(port === 22 ? [] : ["-p", String(port)]),
    `${user}@${address}`,
  ]
    .map(word)
    .join(" ");
