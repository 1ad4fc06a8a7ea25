# shellcheck shell=sh
# Repairs an overlay network after a host's address has changed. Include this file after settled.sh
# and the cluster store's endpoints.sh, whose variables it uses.
#
# Variable:
#   NAME  name of the overlay network

# forwards_to_lost NETWORK_ID: succeeds if this host still forwards the network's VXLAN packets to
# an address that no engine has any more.
forwards_to_lost() {
  for namespace in /var/run/docker/netns/*-"$(echo "$1" | cut -c 1-10)"; do
    for far in $(nsenter --net="$namespace" bridge fdb show 2>/dev/null | sed -n 's/.* dst \([0-9.]*\).*/\1/p'); do
      if is_lost "$far"; then return; fi
    done
  done
  return 1
}

# follow_moves NETWORK_ID: restarts the engine and the network's containers if they still use a
# host's old address. Both restarts are needed: Docker keeps the first host address that it learned
# for a container until the engine restarts, and the kernel keeps that address until the last local
# container leaves the network.
follow_moves() {
  [ -n "${ADDRESSES:-}" ] || return 0
  attached=$(timeout 20 docker ps --quiet --filter "network=${NAME:?}")
  [ -n "$attached" ] || return 0
  if forwards_to_lost "$1"; then
    echo "restarting Docker and its containers on $NAME, because another host's address has changed" >&2
    # shellcheck disable=SC2086 # one word a container
    timeout 120 docker stop $attached >/dev/null
    # Start the stopped containers again even if the engine's restart fails, because the next run
    # would not know which containers this run stopped.
    restarted=0
    { restart && await_gossip; } || restarted=$?
    # shellcheck disable=SC2086
    timeout 120 docker start $attached >/dev/null
    return "$restarted"
  fi
  # If this host's own address changed, another engine has deleted the network endpoints of this
  # host's containers from the cluster store. Restart each container whose endpoint is missing.
  endpoints=$(store ls --quorum --recursive /docker/network/v1.0/endpoint) || return 0
  for container in $attached; do
    own=$(timeout 20 docker inspect --format "{{(index .NetworkSettings.Networks \"$NAME\").EndpointID}}" "$container") || continue
    case $endpoints in *"/$own"*) ;; *) timeout 120 docker restart "$container" >/dev/null ;; esac
  done
}
