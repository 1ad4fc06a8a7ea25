# shellcheck source-path=components/overlay/network
# Restarts this host's engine if a dockerd thread is stuck in a deleted network namespace, before
# containers rejoin the overlay network. With a stuck thread, the engine may fail to resolve
# container names or to reach its cluster store.
#
# Variable:
#   NAME  name of the overlay network
. ../../host/library/gossip.sh
. ../engine/restart.sh
. ../engine/strays.sh

restart_engine_if_thread_is_stuck() {
  is_restart_due || return 0
  echo "restarting Docker, so that containers can join the network $NAME again" >&2
  restart_engine_and_await_gossip
}

report_drift_if_thread_is_stuck() {
  is_restart_due || return 0
  drifted "Docker needs a restart before containers join the network again (a bug before version 23.0)"
}

# Succeeds if dockerd has a stuck thread, and no container of this host is on the network. Exits if
# that cannot be determined.
is_restart_due() {
  local pid stray_count containers
  [ -r /var/run/docker.pid ] || return 1
  pid=$(cat /var/run/docker.pid) || exit
  stray_count=$(print_stray_thread_count "$pid") || exit
  [ "$stray_count" -gt 0 ] || return 1
  containers=$(list_network_containers) || exit
  [ -z "$containers" ]
}

# Prints the ids of this host's running containers on the network.
list_network_containers() { timeout 20 docker ps --quiet --filter "network=${NAME:?}"; }

# A container that joins before the engine gossips never reaches the containers of other hosts.
# After an outage of etcd, the gossip may begin seconds after the engine's start.
restart_engine_and_await_gossip() {
  restart_engine || return
  await_gossip
}
