import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";
import { quote } from "../../internal/util/quote.ts";

/** A swarm, or engines with a cluster store. */
export type ClusterKind = "swarm" | "store";

const ENCRYPTION: Readonly<Record<ClusterKind, string>> = {
  swarm: 'encrypt every overlay (driver_opts: {encrypted: ""}, or encrypted of SwarmNetwork)',
  store: "use a swarm with encrypted overlays",
};

export function publicAddressWarning(
  address: string,
  kind: ClusterKind,
  knowsMembers: boolean,
): string {
  const guard = knowsMembers
    ? "admit only the other members"
    : "stay open until the argument peers lists the other engines";
  return (
    `${address} is public. The cluster's ports ${guard}, ` +
    "but overlay traffic is not encrypted, and a member's source address can be forged. " +
    `Use addresses of a private network or VPN, or ${ENCRYPTION[kind]}`
  );
}

/** Returns a warning unless the line that guard.sh has printed says that the ports are closed. */
export function resultWarning(result: string, urn: string): string | undefined {
  if (result === "until-reboot")
    return "the host has no systemd, so a reboot opens the cluster's ports until the next pulumi up";
  const [, kind, reason] = /^(open|tried) (.+)/.exec(stripControlCharacters(result)) ?? [];
  if (reason === undefined) return undefined;
  const retry = kind === "tried" ? `pulumi up --replace ${quote(urn)}` : "pulumi up";
  return (
    `the cluster's ports stay open to strangers, because ${reason}. Then run ${retry}. ` +
    "If your own firewall closes the ports, set guardPorts to false"
  );
}
