# shellcheck shell=sh
# Restarts this host's engine if a dockerd thread is stuck in a deleted network namespace, before
# containers rejoin the overlay network NAME. With a stuck thread, the engine may fail to resolve
# container names or to reach its cluster store. network.sh and visible.sh include this file.
# shellcheck source=components/host-script/gossip.sh
. ../host-script/gossip.sh
# shellcheck source=components/cluster-store-engine/restart.sh
. ../cluster-store-engine/restart.sh
# shellcheck source=components/cluster-store-engine/strays.sh
. ../cluster-store-engine/strays.sh

info() { timeout 20 docker info --format "$1" 2>/dev/null; }

is_unsettled() {
  pid=$(cat /var/run/docker.pid 2>/dev/null) && [ "$(strays "$pid")" -gt 0 ] &&
    users=$(timeout 20 docker ps --quiet --filter "network=${NAME:?}") && [ -z "$users" ]
}

settled_holds() {
  if is_unsettled; then drifted "Docker needs a restart before containers join the network again (a bug before version 23.0)"; fi
}

settle() {
  is_unsettled || return 0
  echo "restarting Docker, so that containers can join the network $NAME again" >&2
  restart
  # A container that joins before the engine gossips never reaches the containers of other hosts.
  # After an outage of etcd, the gossip may begin seconds after the engine's start.
  await_gossip
}
