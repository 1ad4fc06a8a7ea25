# shellcheck source-path=components/host/guard
# Turns the claims on this host into iptables chains. Each step of a stack that wants the guard has
# a claim: a file with these lines.
#   port PROTOCOL NUMBER       a port to close
#   admit SOURCE DESTINATION   senders that may use the ports, at an address of this host
#   member ADDRESS             a host whose ports the containers of this host must not reach
#
# The chain never accepts a packet, so the host's own firewall still judges the admitted packets.
# restore.sh runs these functions without `set -e`, so each function checks its commands itself.
. ../library/chains.sh

STATE=/var/lib/dockernet-guard
# The removal of an engine deletes the chains whose names begin with DOCKER, so use lower case.
CHAIN=dockernet-guard
PARENT_CHAIN=INPUT
FIREWALL_PROGRAMS=iptables
if [ -e /proc/net/if_inet6 ]; then FIREWALL_PROGRAMS="iptables ip6tables"; fi

has_claims_lock=

# Stacks share the chain. The lock is on a folder that outlives the last claim.
lock_claims() {
  # If up fails, down runs in a subshell of the shell that still holds the lock.
  [ -z "$has_claims_lock" ] || return 0
  exec 9</var/lib
  flock 9 || exit
  has_claims_lock=yes
}

# Writes the chain for all claims. Saves a listing of each chain for the drift probe, because
# iptables rewords the rules.
apply_claims() {
  local claims program admitting_rules dropping_rules listing
  claims=$(print_claims) || return
  dropping_rules=$(print_port_rules "$claims" "-j DROP") || return
  for program in $FIREWALL_PROGRAMS; do
    admitting_rules=$(print_admitting_rules "$program" "$claims") || return
    write_chain "$program" $CHAIN "$admitting_rules$NEWLINE$dropping_rules" || return
    listing=$(print_chain "$program" $CHAIN) || return
    echo "$listing" >"$STATE/$program" || return
  done
  dropping_rules=$(print_container_rules "$claims") || return
  for_containers write_chain iptables $CHAIN "$dropping_rules" || return
  listing=$(for_containers print_chain iptables $CHAIN) || return
  echo "$listing" >"$STATE/containers"
}

# for_containers COMMAND...: runs a function of chains.sh on the chain for forwarded packets. In the
# table `filter`, Docker would put its own rules in front of that chain.
for_containers() (
  TABLE=mangle
  PARENT_CHAIN=FORWARD
  "$@"
)

# print_container_rules CLAIMS: a container's packets leave with this host's address, which the
# other members admit. So this host must drop what its containers send to the cluster's ports.
print_container_rules() {
  local members member bridge
  members=$(echo "$1" | awk '$1 == "member" && !is_listed[$2]++ { print $2 }') || return
  echo "-m conntrack --ctstate ESTABLISHED -j RETURN"
  # This host may route between members, through a bridge that only has a name like Docker's.
  for member in $members; do echo "-s $member -j RETURN"; done
  for member in $members; do
    for bridge in docker0 docker_gwbridge br-+; do
      print_port_rules "$1" "-i $bridge -d $member -j DROP" || return
    done
  done
}

# Prints the lines of all claims on this host.
print_claims() {
  local claim_file
  for claim_file in "$STATE"/*.claim; do
    print_file_if_present "$claim_file" || return
  done
}

# print_port_rules CLAIMS OPTIONS: prints a rule with the given options for each port.
print_port_rules() {
  local distinct_lines
  distinct_lines=$(echo "$1" | sort -u) || return
  echo "$distinct_lines" |
    awk -v options="$2" '$1 == "port" { print "-p", $2, "--dport", $3, options }'
}

# print_admitting_rules PROGRAM CLAIMS: prints the rules that let the cluster's packets leave the
# chain.
print_admitting_rules() {
  # Linux takes packets for any of its addresses on any interface. --limit-iface-in demands the
  # interface that has the address, without the interface's name, which may change at a reboot.
  local options="-m addrtype --dst-type LOCAL --limit-iface-in -j RETURN"
  local distinct_lines
  echo "-i lo -j RETURN"
  # An outgoing connection may get the number of a closed port as its local port.
  echo "-p tcp -m conntrack --ctdir REPLY -j RETURN"
  [ "$1" = iptables ] || return 0
  distinct_lines=$(echo "$2" | sort -u) || return
  echo "$distinct_lines" |
    awk -v options="$options" '$1 == "admit" { print "-s", $2, "-d", $3, options }'
}
