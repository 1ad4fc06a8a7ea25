# shellcheck source-path=components/overlay/network
# Repairs an overlay network after a host's address has changed.
#
# Variables:
#   NAME       name of the overlay network
#   STORE      URL of the engine's cluster store
#   ADDRESSES  the addresses of all live engines; if empty, nothing is repaired
. ../../host/library/engineObjects.sh
. ../../host/library/text.sh
. ../engine/endpoints.sh
. ./settled.sh

# restart_containers_if_host_has_moved NETWORK_ID: restarts nothing unless this host sends to a
# former address, or a container has lost its endpoint in the store.
restart_containers_if_host_has_moved() {
  local containers
  [ -n "${ADDRESSES:-}" ] || return 0
  containers=$(list_network_containers) || exit
  [ -n "$containers" ] || return 0
  if is_forwarding_to_former_address "$1"; then
    restart_engine_and_containers "$containers"
  else
    restart_containers_without_endpoint "$containers"
  fi
}

# is_forwarding_to_former_address NETWORK_ID: succeeds if this host still forwards the network's
# VXLAN packets to an address that no engine has any more.
is_forwarding_to_former_address() {
  local short_id namespace entries destinations destination
  short_id=$(printf '%.10s' "$1")
  for namespace in /var/run/docker/netns/*-"$short_id"; do
    # The namespace may be gone, and entering it needs root. Neither is a reason for a restart.
    entries=$(nsenter --net="$namespace" bridge fdb show 2>/dev/null) || continue
    destinations=$(echo "$entries" | sed -n 's/.* dst \([0-9.]*\).*/\1/p') || exit
    for destination in $destinations; do
      if is_former_address "$destination"; then return 0; fi
    done
  done
  return 1
}

# restart_engine_and_containers IDS: both restarts are needed. Docker keeps the first host address
# that it learned for a container until the engine restarts, and the kernel keeps that address until
# the last local container leaves the network.
restart_engine_and_containers() {
  local containers="$1" exit_code=0
  echo "restarting Docker and its containers on $NAME, because another host's address has changed" >&2
  change_containers stop "$containers"
  # Start the stopped containers again even if the engine's restart fails, because the next run
  # would not know which containers this run stopped.
  restart_engine_and_await_gossip || exit_code=$?
  change_containers start "$containers"
  return "$exit_code"
}

# change_containers stop|start|restart IDS: a container of `docker run --rm` goes when it stops.
change_containers() {
  local LOOK_SEC=120
  run_on_objects container "$2" "$1" >/dev/null
}

# restart_containers_without_endpoint IDS: if this host's own address has changed, another engine
# has deleted the endpoints of this host's containers from the cluster store. A container is
# restarted only if both the store and the engine answer.
restart_containers_without_endpoint() {
  local format="{{(index .NetworkSettings.Networks \"$NAME\").EndpointID}}"
  local endpoint_keys container endpoint_id
  endpoint_keys=$(ask_store ls --quorum --recursive /docker/network/v1.0/endpoint) || return 0
  for container in $1; do
    endpoint_id=$(timeout 20 docker inspect --format "$format" "$container") || continue
    if ! contains "$endpoint_keys" "/$endpoint_id"; then
      change_containers restart "$container"
    fi
  done
}
