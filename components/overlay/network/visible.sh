# shellcheck source-path=components/overlay/network
# Waits until an overlay network that network.sh has created on another engine is visible on this
# host's engine, and prints the network's id. Makes the same repairs on this host as network.sh.
#
# Variables:
#   NAME       name of the network
#   ID         id of the network
#   STORE      URL of the engine's cluster store
#   ADDRESS    the address that this engine advertises; if empty, no endpoints are released
#   ADDRESSES  the addresses of all live engines; if empty, no host counts as gone or moved
. ../../host/library/ownEngine.sh
. ../../host/library/shown.sh
. ../engine/endpoints.sh
. ./settled.sh
. ./moved.sh

check() { :; }

up() {
  restart_engine_if_thread_is_stuck
  await_network
  release_stale_endpoints "$ID"
  restart_containers_if_host_has_moved "$ID"
  echo "$ID"
}

holds() { report_drift_if_thread_is_stuck; }

# Release stale endpoints of containers that were removed after a crash, because Docker cannot
# remove a network that still has endpoints.
down() { release_stale_endpoints "${ID:?}"; }

await_network() {
  local shown_id='' store
  for _ in $(seq 60); do
    shown_id=$(timeout 20 docker network inspect --format '{{.Id}}' "${NAME:?}" 2>/dev/null) || :
    if [ "$shown_id" = "${ID:?}" ]; then return 0; fi
    sleep 0.5
  done
  store=$(print_cluster_store) || :
  echo "overlay network $NAME: the engine of $(hostname) does not show it with the id $ID after 30 s" \
    "(it shows ${shown_id:-none}; its cluster store is ${store:-none})" >&2
  return 1
}
