import { EVERY_ADDRESS } from "./fields.ts";

/**
 * Returns the address at which a host can connect to the ports that it publishes on
 * `publishAddress`.
 */
export const reachableAddress = (publishAddress: string): string =>
  publishAddress === EVERY_ADDRESS ? "127.0.0.1" : publishAddress;

/**
 * True if the lab `swarm` publishes the hit counter's port. Swarm mode can publish a port only on
 * all addresses of a host (moby's PortConfig has no address field), so the user must opt in with
 * `publishAddress: 0.0.0.0`. Practice nodes always publish the port, because only the workstation
 * can reach them.
 */
export const isSwarmPublished = (publishAddress: string, onPracticeNodes: boolean): boolean =>
  onPracticeNodes || publishAddress === EVERY_ADDRESS;
