# shellcheck shell=sh
# Turns the claims on this host into one iptables chain. Each step of a stack that wants the guard
# has a claim: a file with these lines.
#   port PROTOCOL NUMBER       a port to close
#   admit SOURCE DESTINATION   senders that may use the ports, at an address of this host
#
# The chain never accepts a packet, so the host's own firewall still judges the admitted packets.

STATE=/var/lib/dockernet-guard
# The removal of an engine deletes the chains whose names begin with DOCKER, so use lower case.
CHAIN=dockernet-guard

# Stacks share the chain. The lock is on a folder that outlives the last claim.
lock_claims() {
  exec 9</var/lib
  flock 9
}

firewall_programs() {
  echo iptables
  if [ -e /proc/net/if_inet6 ]; then echo ip6tables; fi
}

all_claims() {
  for claim in "$STATE"/*.claim; do [ ! -e "$claim" ] || cat "$claim" || return; done
}

# admitting_rules PROGRAM CLAIMS: prints the rules that let the cluster's packets leave the chain.
admitting_rules() {
  echo "-i lo -j RETURN"
  # An outgoing connection may get the number of a closed port as its local port.
  echo "-p tcp -m conntrack --ctdir REPLY -j RETURN"
  [ "$1" = iptables ] || return 0
  # Linux takes packets for any of its addresses on any interface. --limit-iface-in demands the
  # interface that has the address, without the interface's name, which may change at a reboot.
  echo "$2" | sort -u |
    awk '$1 == "admit" { print "-s", $2, "-d", $3, "-m addrtype --dst-type LOCAL --limit-iface-in -j RETURN" }'
}

# port_rules CLAIMS OPTIONS: prints a rule with the given options for each port.
port_rules() { echo "$1" | sort -u | awk -v options="$2" '$1 == "port" { print "-p", $2, "--dport", $3, options }'; }

# write_chain PROGRAM NAME RULES: replaces a chain's rules in one transaction, so that no packet
# meets half of the rules, and makes INPUT jump to the chain.
write_chain() {
  listed=$("$1" --wait -S INPUT) || return
  {
    printf '*filter\n:%s - [0:0]\n' "$2"
    echo "$3" | sed "s/^/-A $2 /"
    echo "$listed" | grep -Fqx -- "-A INPUT -j $2" || echo "-I INPUT -j $2"
    echo COMMIT
  } | "$1-restore" --wait --noflush
}

# listed_chain PROGRAM NAME: prints a chain and the jump to the chain, as the kernel has them.
listed_chain() {
  listed=$("$1" --wait -S) || return
  echo "$listed" | awk -v name="$2" '$2 == name || $0 == "-A INPUT -j " name'
}

# remove_chain PROGRAM NAME
remove_chain() {
  chain=$(listed_chain "$1" "$2") || return
  [ -n "$chain" ] || return 0
  {
    echo "*filter"
    echo "$chain" | sed -n 's/^-A INPUT /-D INPUT /p'
    printf '%s\n' "-F $2" "-X $2" COMMIT
  } | "$1-restore" --wait --noflush
}

# Saves a listing of each chain for the drift probe, because iptables rewords the rules.
apply_claims() {
  claims=$(all_claims) || return
  for program in $(firewall_programs); do
    write_chain "$program" $CHAIN "$(admitting_rules "$program" "$claims" && port_rules "$claims" "-j DROP")" || return
    listed_chain "$program" $CHAIN >"$STATE/$program" || return
  done
}
