# shellcheck shell=sh
# Waits until an overlay network that was created on another engine is visible on this host's
# engine.
#
# Variables:
#   NAME       name of the network
#   ID         id of the network
#   STORE      URL of the engine's cluster store
#   ADDRESS    the address that this engine advertises (the cluster store's endpoints.sh)
#   ADDRESSES  the addresses of all live engines (the cluster store's endpoints.sh)
# shellcheck source=components/cluster-store-engine/endpoints.sh
. ../cluster-store-engine/endpoints.sh
# shellcheck source=components/overlay-network/settled.sh
. ./settled.sh
# shellcheck source=components/overlay-network/moved.sh
. ./moved.sh

check() { :; }
holds() { settled_holds; }
# Release stale endpoints of containers that were removed after a crash, because Docker cannot
# remove a network that still has endpoints.
down() { release_endpoints "${ID:?}"; }

up() {
  settle
  for _ in $(seq 60); do
    seen=$(timeout 20 docker network inspect --format '{{.Id}}' "${NAME:?}" 2>/dev/null || true)
    if [ "$seen" = "${ID:?}" ]; then
      release_endpoints "$ID"
      follow_moves "$ID"
      echo "$seen"
      return
    fi
    sleep 0.5
  done
  store=$(print_cluster_store || true)
  echo "overlay network $NAME: the engine of $(hostname) does not show it with the id $ID after 30 s" \
    "(it shows ${seen:-none}; its cluster store is ${store:-none})" >&2
  return 1
}
