import { isAddress, isInside, LOOPBACK, quoteIfNeeded } from "../../components/internal/index.ts";
import type { OwnHost } from "../settings/hosts.ts";
import { publishAddressOn } from "../settings/placement.ts";
import { nodeAddresses } from "../settings/practiceNodes.ts";
import type { Config } from "../settings/resolved.ts";
import type { HostName } from "../topology/parts.ts";
import { EVERY_ADDRESS } from "../values/fields.ts";
import { reachableAddress } from "../values/publishing.ts";

/** URLs and instructions that tell the user how to reach a lab's services. */
export interface Directions {
  /** The URL of each service, by service name. */
  readonly urls: Readonly<Record<string, string>>;
  /**
   * Instructions for cases where a URL is not enough, such as the command for an SSH tunnel.
   * @default - nothing
   */
  readonly notes?: readonly string[];
}

/** Only root may listen on ports below 1024, so a suggested SSH tunnel uses a higher local port. */
const FIRST_USER_PORT = 1024;

/**
 * Returns the URL or the instructions for opening, from the workstation, a web page that a host
 * publishes on a port.
 */
export function directionsTo(
  config: Config,
  service: string,
  on: HostName,
  port: number,
  publishAddress = publishAddressOn(config, on),
): Directions {
  const { hosts, nodes } = config;
  const urlsAt = (address = "") => ({ [service]: `http://${bracketed(address)}:${port}/` });
  if (on === undefined) return { urls: urlsAt(reachableAddress(publishAddress)) };
  const host = hosts.find(({ name }) => name === on);
  if (!host && isLoopback(publishAddress))
    return { urls: {}, notes: [`${service}: port ${port} is on the loopback of ${on}`] };
  if (!host) return { urls: urlsAt(nodeAddresses(nodes)[on]) };

  const localPort = port < FIRST_USER_PORT ? 8000 + port : port;
  const forward = `${localPort}:${reachableAddress(publishAddress)}:${port}`;
  const tunnel = `run ssh -N -L ${forward} ${sshDestination(host)} and open http://127.0.0.1:${localPort}/`;
  if (isLoopback(publishAddress)) {
    // The port is published on a loopback address, which comes from either the setting
    // dockernet:publishAddress or a port in a Compose file. Tell the user which one to change.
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
  // An SSH login at a loopback address goes through a forwarded port of a local VM. The VM's other
  // ports are not forwarded, so the SSH address cannot be used in the URL.
  const isDirect = !host.jump && !isLoopback(host.ssh.address);
  const addressOfHost = isDirect ? host.ssh.address : host.address;
  const urls = urlsAt(publishAddress === EVERY_ADDRESS ? addressOfHost : publishAddress);
  if (isDirect) return { urls };
  return { urls, notes: [`${service}: if you have no route to ${on}, ${tunnel}`] };
}

const isLoopback = (address: string): boolean =>
  isAddress(address) ? isInside(LOOPBACK, address) : ["localhost", "::1"].includes(address);

const bracketed = (address: string): string => (address.includes(":") ? `[${address}]` : address);

/**
 * Returns the `ssh` arguments that select a host. The key file is omitted, because each user of an
 * environment may have a different key file.
 */
function sshDestination({ ssh: { user, address, port }, jump }: OwnHost): string {
  const args: string[] = [];
  if (jump) args.push("-J", `${jump.user}@${bracketed(jump.address)}:${jump.port}`);
  if (port !== 22) args.push("-p", String(port));
  args.push(`${user}@${address}`);
  return args.map(quoteIfNeeded).join(" ");
}
