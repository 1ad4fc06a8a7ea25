# shellcheck source-path=components/swarm/network
# Creates an overlay network in a swarm, and prints its id. The script runs on a manager.
#
# Variables:
#   NAME        the network's name
#   SUBNET      the network's subnet; may be empty
#   ATTACHABLE  true or false
#   ENCRYPTED   true or false
#   ENCRYPTED_BY_DEFAULT  true if a public address has chosen ENCRYPTED, for the next update to read
#   INTERNAL    true or empty
#   MTU         the MTU between the hosts; may be empty (see mtu.sh)
#   OTHER_MTUS  the MTUs of the other hosts; may be empty
#   LABELS      the network's labels, one per line
#   CLUSTER     the id of the swarm
#   NODE_NETWORKS  the networks that an overlay without SUBNET avoids (see nodeNetworks.sh)
. ../../host/library/prelude.sh
. ../../host/library/text.sh
. ../../overlay/network/named.sh
. ./encryption.sh
. ./nodeNetworks.sh
. ../cluster/info.sh
. ../cluster/manager.sh

SUBJECT="swarm network ${NAME:?}"

check() {
  local network_id
  : "${CLUSTER:?}"
  require_encryption # An encrypted network needs the kernel module esp4.
  check_swarm_managers_answer
  network_id=$(print_network_id) || exit # Empty if the engine says "not found".
  [ -n "$network_id" ] || return 0
  check_network_is_ours
  if [ "$ENCRYPTED" = true ]; then check_network_is_encrypted; fi
}

up() {
  local network_id
  network_id=$(print_network_id) || exit
  if [ -n "$network_id" ]; then
    echo "$network_id"
  elif [ -n "${SUBNET-}" ]; then
    create_swarm_network --subnet "$SUBNET"
  else
    create_network_clear_of_nodes
  fi
}

holds() {
  local recorded_id="$PULUMI_COMMAND_STDOUT" # The output of the last up.
  local network_id
  check_swarm_managers_answer # A manager without a quorum would report the network as missing.
  network_id=$(print_network_id) || exit
  [ -n "$network_id" ] || lost "it is missing"
  if [ "$network_id" != "$recorded_id" ]; then
    check_network_is_ours
    lost "it was recreated"
  fi
}

# Tries again and again, because the tasks of a removed service keep the network in use for a while.
down() {
  local output=
  is_in_swarm || return 0 # Exits if the managers do not answer.
  for _ in $(seq 60); do
    is_our_network || return 0
    output=$(remove_network 2>&1) || :
    sleep 0.5
  done
  if is_our_network; then refuse "it is still in use: $(echo "$output" | tail -n 1)"; fi
}

check_network_is_ours() { is_our_network || refuse_foreign_object network "$NAME"; }

# A state that has lost this step finds the network of an earlier update.
check_network_is_encrypted() {
  local options
  options=$(inspect_network '{{json .Options}}') || exit
  contains "$options" '"encrypted":' ||
    refuse "the network exists without encryption; remove the network, or set dockernet:acceptClearTraffic to true and no option encrypted"
}

# Succeeds if the network exists, is a swarm's overlay network, and has exactly LABELS. Exits if the
# engine cannot tell.
is_our_network() {
  local summary
  summary=$(inspect_network '{{.Driver}} {{.Scope}}') || exit
  [ "$summary" = "overlay swarm" ] && has_our_labels
}

# Leaves the choice of the subnet to the engine, unless a pool overlaps a network of a node.
create_network_clear_of_nodes() {
  local settings pools networks addresses overlays subnet
  settings=$(print_swarm_settings) || refuse "the Docker engine does not tell the swarm's pools"
  pools=${settings#*\[}
  pools=${pools%\]*}
  networks=$(list_host_networks) || exit
  addresses=$(list_node_addresses) || exit
  networks="$networks $addresses ${NODE_NETWORKS-}"
  if is_clear_of "$pools" "$networks"; then
    create_swarm_network
    return
  fi
  lock_choice_of_subnet
  overlays=$(list_overlay_subnets) || exit
  subnet=$(print_clear_subnet "${settings##* }" "$pools" "$networks $overlays") || exit
  [ -n "$subnet" ] ||
    refuse "the nodes' routes and other overlays cover the swarm's pools ($pools); give the network a subnet outside of them"
  create_swarm_network --subnet "$subnet"
  await 20 has_subnet || refuse_taken_subnet "$subnet"
}

# Pulumi creates overlays in parallel, and two of them must not choose the same subnet. The lock is
# on a folder, because the users of the group docker have no file in common. The lock lasts until
# the script ends. Without the lock, refuse_taken_subnet reports a collision.
lock_choice_of_subnet() {
  has_program flock || return 0
  exec 7</var/run
  flock -w 120 7 || :
}

# The managers accept a network whose subnet is taken, and then never allocate that subnet.
has_subnet() {
  local count
  count=$(inspect_network '{{len .IPAM.Config}}') || exit
  [ "${count:-0}" -gt 0 ]
}

# refuse_taken_subnet SUBNET: removes the network, which the next up would otherwise accept.
refuse_taken_subnet() {
  remove_network >/dev/null
  refuse "another network has taken the subnet $1 meanwhile; run up again"
}

# create_swarm_network OPTION...
create_swarm_network() {
  if [ "${ATTACHABLE:?}" = true ]; then set -- "$@" --attachable; fi
  if [ -n "${INTERNAL-}" ]; then set -- "$@" --internal; fi
  if [ "${ENCRYPTED:?}" = true ]; then set -- "$@" --opt encrypted; fi
  create_overlay_network "$@" # Adds LABELS and the MTU, and prints the new id.
}
