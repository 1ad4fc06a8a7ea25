import type { Cause } from "./causes.ts";

export const STEADY_QUESTION = "192.0.2.2 192.0.2.1:5140/udp";

/** Shell code that starts or replaces a UDP server with a published port. */
const udpServerAt = (address: string): string =>
  `start one front - -p 5140:514/udp --ip ${address}; serve one udp 514`;

/**
 * Returns shell code that replaces the server, and leaves the steady client with an entry that the
 * NAT target has made. Whether an engine leaves such an entry depends on its version and on a race,
 * so a rule with that target outlasts the engine's clean-up. The kernel keeps no entry for a
 * packet that the firewall drops, so a second rule admits the packets.
 */
export function replacedUnder(natTarget: string): string {
  const rule = `PREROUTING -i uplink -p udp --dport 5140 -j ${natTarget}`;
  const admission = "FORWARD -i uplink -p udp --dport 514 -j ACCEPT";
  return `${udpServerAt("172.30.1.77")}; start_steady_client 192.0.2.1:5140
    iptables -t nat -I ${rule}; iptables -I ${admission}
    ${udpServerAt("172.30.1.78")}
    iptables -t nat -D ${rule}; iptables -D ${admission}`;
}

export const STALE_FLOW = replacedUnder("DNAT --to 172.30.1.77:514");

const steady = {
  ask: STEADY_QUESTION,
  finds: "flow-stale",
  client: "steady_client_gets_replies",
  tidies: "stop_steady_client; conntrack -F",
};

/** Faults whose fix needs the program conntrack. */
export const OF_A_STEADY_CLIENT: readonly Cause[] = [
  {
    ...steady,
    what: "a steady UDP client's conntrack entry leads to the address of a replaced container",
    breaks: `conntrack -F; ${STALE_FLOW}`,
    names: ["172.30.1.77:514", "172.30.1.78:514"],
  },
  {
    ...steady,
    what: "a steady UDP client's conntrack entry leads to the host, where no docker-proxy listens",
    breaks: `${replacedUnder("ACCEPT")}
      kill -9 $(ss -Hlunp 'sport = 5140' | sed 's/.*pid=\\([0-9]*\\).*/\\1/')`,
  },
];
