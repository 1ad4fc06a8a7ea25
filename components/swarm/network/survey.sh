# shellcheck source-path=components/swarm/network
# Prints what the program must know before it creates a swarm or an overlay. Only reads.
#   network CIDR         a route or an address of this host
#   swarm STATE          the engine's state in its swarm; missing if the engine does not answer
# With the variable ASKS_MANAGER, also:
#   node CIDR            the address of a node of the swarm
#   overlay NAME SUBNET  a network of the swarm
. ../../host/library/prelude.sh
. ../cluster/info.sh
. ./nodeNetworks.sh

SUBJECT="the swarm's networks"

survey() {
  local networks state
  networks=$(list_host_networks) || exit
  print_facts network "$networks"
  state=$(print_swarm_state) || return 0 # A bare host has no engine yet.
  print_facts swarm "$state"
  if [ "$state" = active ] && [ -n "${ASKS_MANAGER-}" ]; then survey_swarm; fi
}

survey_swarm() {
  local addresses overlays
  addresses=$(list_node_addresses) || exit
  print_facts node "$addresses"
  overlays=$(list_overlay_subnets) || exit
  print_facts overlay "$overlays"
}

# print_facts KEY LINES
print_facts() { echo "$2" | sed -n "s/^./$1 &/p" || exit; }
