import { type Finding, problem, withHostInFixes } from "../../internal/util/finding.ts";
import { chainedWithAnd, markAsPlaced, runOn, sh } from "../../internal/util/shell.ts";
import {
  type FirewallManager,
  managerOf,
  openPortCaution,
  openPortCommand,
} from "../firewall/managers.ts";
import { incomingFaults, outgoingFaults } from "../firewall/peers.ts";
import type { Firewall } from "../firewall/rules.ts";

// Says what is wrong with the path between two hosts, for the doctor, for `up` and for `explain`.

export interface NamedAddress {
  readonly name: string;
  readonly address: string;
}

export const hostInWords = ({ name, address }: NamedAddress): string =>
  name === address ? name : `${name} (${address})`;

export interface NeededPort {
  /** The protocol and the number, such as `udp/4789`. */
  readonly port: string;
  readonly use: string;
}

/** Reports a port of the host `name` that does not answer `sources`, without knowing the rule. */
export function silentPortFinding(
  name: string,
  { port, use }: NeededPort,
  sources: readonly string[],
  manager: FirewallManager | undefined,
): Finding {
  const what = `${port} of ${name}, for ${use}, is silent: ${manager ?? "a firewall"} drops or rejects its traffic`;
  const caveat = manager ? "" : ", and cloud providers have their own firewalls";
  return problem("peer-port", what, {
    why: `the hosts must reach each other on this port${caveat}`,
    fix: runOn(name, openPortCommand(manager, port, sources)),
    caution: openPortCaution(manager),
  });
}

export interface FilteringHost extends NamedAddress {
  /** Undefined if the rules cannot be listed, which needs root. */
  readonly firewall: Firewall | undefined;
  /** The interface that has the address. */
  readonly device: string | undefined;
}

/** Returns the rules of either host that stop the packets to a port. */
export function blockingRuleFindings(
  from: FilteringHost,
  to: FilteringHost,
  { port, use }: NeededPort,
): Finding[] {
  const loss = `${port}, for ${use}, from ${hostInWords(from)} does not get through to ${hostInWords(to)}`;
  const faultsOn = (host: FilteringHost, peer: FilteringHost, find: typeof incomingFaults) => {
    const { name, address, device, firewall } = host;
    const found = firewall
      ? find(firewall, { own: address, device, peer: peer.address, port })
      : [];
    return withHostInFixes(name, found).map((each) => ({
      ...each,
      what: `${loss}: on ${name}, ${each.what}`,
    }));
  };
  return [...faultsOn(from, to, outgoingFaults), ...faultsOn(to, from, incomingFaults)];
}

/** Reports packets that are proven to be lost, although no rule of either host is known to match. */
export function lostPacketsFinding(
  from: FilteringHost,
  to: FilteringHost,
  needed: NeededPort,
): Finding {
  const { port, use } = needed;
  const manager = to.firewall && managerOf(to.firewall);
  const what = `${port}, for ${use}, leaves ${hostInWords(from)} and does not arrive at ${hostInWords(to)}`;
  const onHost = silentPortFinding(to.name, needed, [from.address], manager);
  const mayBeOnHost = manager !== undefined || !to.firewall;
  const instead = `if ${manager ?? "the host's own firewall"} drops the packets instead, run ${onHost.fix}`;
  return problem("peer-port", what, {
    fix: markAsPlaced(
      sh`allow ${port} from ${from.address} to ${to.address} in the firewall between the hosts, such as the security group of your cloud`,
    ),
    caution: mayBeOnHost ? [instead, onHost.caution].filter(Boolean).join("; ") : undefined,
  });
}

/** Reports a host whose packets to its peers have other source addresses than the host's own. */
export function sourceRouteFinding(
  { name, address }: NamedAddress,
  peers: readonly NamedAddress[],
  { what, why }: Pick<Finding, "what" | "why">,
): Finding {
  const commands = peers.map(
    (peer) =>
      sh`ip route replace $(ip -o route get ${peer.address} | sed 's/ src .*//') src ${address}`,
  );
  const lasting =
    "the routes of the fix last until the next boot, " +
    "so also add them to the host's network configuration";
  return problem("source-address", what, {
    why: `${why}; ${lasting}`,
    fix: runOn(name, chainedWithAnd(commands)),
  });
}

/** The engine sends an encrypted overlay's packets as ESP, which no probe of ours can imitate. */
export const encryptionGuess = (from: NamedAddress, to: NamedAddress): Finding =>
  problem(
    "peer-protocol",
    `the encrypted packets between ${hostInWords(from)} and ${hostInWords(to)} are lost`,
    {
      caution: "this is a guess: no port between the hosts was found to be closed",
      fix: markAsPlaced(
        sh`allow IP protocol 50, which is ESP, between ${from.address} and ${to.address} in every firewall`,
      ),
    },
  );
