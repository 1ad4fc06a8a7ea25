# shellcheck source-path=components/overlay/network
# Creates and removes an overlay network in the cluster store (etcd) of this host's engine, and
# prints the network's id. This script runs on the first engine. The other engines read the network
# from the store, and run visible.sh.
#
# The script runs with `set -e`, and check always runs before up (verbs.sh). `refuse` ends the
# script with an error.
#
# Variables:
#   NAME        name of the network
#   SUBNET      IPv4 subnet of the network
#   LABELS      labels of the network, one per line; they name the environment that owns it
#   STORE       the cluster store URL that the engine must report
#   CLUSTER     token of the etcd cluster. The script ignores CLUSTER, and Pulumi replaces the
#               network if CLUSTER changes
#   ADDRESS     the address that this engine advertises; if empty, no endpoints are released
#   ADDRESSES   the addresses of all live engines; if empty, no host counts as gone or moved
#   MTU         the MTU that the user configured; if empty, the smallest MTU of the hosts is used
#   OTHER_MTUS  the MTUs of the other hosts; may be empty
. ../../host/library/ownEngine.sh
. ../../host/library/prelude.sh
. ../../host/library/shown.sh
. ../../host/library/text.sh
. ../engine/endpoints.sh
. ./named.sh
. ./settled.sh
. ./moved.sh

SUBJECT="overlay network ${NAME:?}"

check() {
  local network_id
  check_cluster_store
  network_id=$(print_network_id) || exit # Empty if the engine says "not found".
  if [ -n "$network_id" ]; then check_network_is_ours; fi
}

up() {
  local network_id
  # Before 23.0, a dockerd thread can get stuck when this host's last container leaves the network.
  # Only a restart of the engine helps, and only while no container of this host is on the network.
  restart_engine_if_thread_is_stuck
  network_id=$(print_network_id) || exit
  if [ -z "$network_id" ]; then
    create_overlay_network --subnet "$SUBNET" # Adds LABELS and the MTU, and prints the new id.
    return
  fi
  # A crash or a lost host leaves endpoints in the store, which block their containers' names.
  release_stale_endpoints "$network_id"
  # If this engine still sends packets to that host's former address, the engine restarts too.
  restart_containers_if_host_has_moved "$network_id"
  echo "$network_id"
}

# Drift ends the probe, and makes Pulumi run up again. `lost` reports drift after which up prints
# another id, so the network's containers are replaced too.
holds() {
  local recorded_id="$PULUMI_COMMAND_STDOUT" # The output of the last up.
  local network_id
  network_id=$(print_network_id) || exit
  if [ -z "$network_id" ]; then
    # Docker also says "not found" while it runs without its store, or while etcd has no quorum.
    is_network_in_store "$recorded_id" || lost "it is missing"
  elif [ "$network_id" != "$recorded_id" ]; then
    check_network_is_ours
    lost "it was recreated"
  fi
  report_drift_if_thread_is_stuck
  # A network that only the store has is an error, unless the cause was a stuck thread.
  [ -n "$network_id" ] || refuse "its store has it, and the engine does not show it"
}

# Succeeds without a change if the network is gone or belongs to someone else.
down() {
  local network_id
  network_id=$(print_network_id) || exit
  [ -n "$network_id" ] || return 0
  is_our_network || return 0
  release_stale_endpoints "$network_id" # Docker cannot remove a network that has endpoints.
  remove_network >/dev/null
}

check_cluster_store() {
  local store_and_address
  # The answer is "URL ADDRESS:PORT", or empty for an engine without a store.
  store_and_address=$(print_cluster_store) || refuse "the engine does not answer"
  [ "${store_and_address% *}" = "${STORE:?}" ] ||
    refuse "the engine has ${store_and_address:-no cluster store}, expected $STORE"
}

check_network_is_ours() { is_our_network || refuse_foreign_object network "$NAME"; }

# Succeeds if the network is an overlay network in a cluster store (scope global), with SUBNET,
# with LABELS and with no other label. Exits if the engine cannot tell.
is_our_network() {
  local summary
  summary=$(inspect_network '{{.Driver}} {{.Scope}}{{range .IPAM.Config}} {{.Subnet}}{{end}}') ||
    exit
  [ "$summary" = "overlay global ${SUBNET:?}" ] && has_our_labels
}

# is_network_in_store NETWORK_ID: asks etcd itself, with etcdctl. Exits if etcd has no quorum.
is_network_in_store() {
  local keys
  keys=$(ask_store ls --quorum --recursive /) ||
    refuse "the engine does not show it, and its store does not answer"
  contains "$keys" "/network/$1"
}
