# shellcheck source-path=components/swarm/network
# Creates an overlay network in a swarm, and prints its id. The script runs on a manager.
#
# Variables:
#   NAME        the network's name
#   SUBNET      the network's subnet; may be empty
#   ATTACHABLE  true or false
#   ENCRYPTED   true or false
#   INTERNAL    true or empty
#   MTU         the MTU between the hosts; may be empty (see mtu.sh)
#   OTHER_MTUS  the MTUs of the other hosts; may be empty
#   LABELS      the network's labels, one per line
#   CLUSTER     the id of the swarm
. ../../host/library/prelude.sh
. ../../overlay/network/named.sh
. ./encryption.sh
. ../cluster/manager.sh

SUBJECT="swarm network ${NAME:?}"

check() {
  local network_id
  : "${CLUSTER:?}"
  require_encryption # An encrypted network needs the kernel module esp4.
  check_swarm_managers_answer
  network_id=$(print_network_id) || exit # Empty if the engine says "not found".
  if [ -n "$network_id" ]; then check_network_is_ours; fi
}

up() {
  local network_id
  network_id=$(print_network_id) || exit
  if [ -n "$network_id" ]; then
    echo "$network_id"
  else
    create_swarm_network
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

# Succeeds if the network exists, is a swarm's overlay network, and has exactly LABELS. Exits if the
# engine cannot tell.
is_our_network() {
  local summary
  summary=$(inspect_network '{{.Driver}} {{.Scope}}') || exit
  [ "$summary" = "overlay swarm" ] && has_our_labels
}

create_swarm_network() {
  set --
  if [ -n "${SUBNET-}" ]; then set -- "$@" --subnet "$SUBNET"; fi
  if [ "${ATTACHABLE:?}" = true ]; then set -- "$@" --attachable; fi
  if [ -n "${INTERNAL-}" ]; then set -- "$@" --internal; fi
  if [ "${ENCRYPTED:?}" = true ]; then set -- "$@" --opt encrypted; fi
  create_overlay_network "$@" # Adds LABELS and the MTU, and prints the new id.
}
