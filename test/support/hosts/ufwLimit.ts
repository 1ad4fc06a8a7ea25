const NEW = "-A ufw-user-input -p tcp -m tcp --dport 22 -m conntrack --ctstate NEW -m recent";
const BY_SOURCE = "--name DEFAULT --mask 255.255.255.255 --rsource";

/**
 * The firewall rules that `ufw limit ssh` creates on Debian 12, in iptables-save format. ufw's
 * other chains are omitted.
 */
export const UFW_LIMIT: readonly string[] = [
  "*filter",
  ":INPUT ACCEPT [0:0]",
  ":ufw-user-input - [0:0]",
  ":ufw-user-limit - [0:0]",
  "-A INPUT -j ufw-user-input",
  `${NEW} --set ${BY_SOURCE}`,
  `${NEW} --update --seconds 30 --hitcount 6 ${BY_SOURCE} -j ufw-user-limit`,
  "-A ufw-user-limit -j REJECT --reject-with icmp-port-unreachable",
  "COMMIT",
];
