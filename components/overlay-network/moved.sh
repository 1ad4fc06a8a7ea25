# shellcheck shell=sh
# Follows a host that has got another address. A script includes this file after endpoints.sh of the
# cluster store, whose variables it uses, and settled.sh. Variable: NAME of the network.

# forwards_to_lost NETWORK_ID: whether this host still sends packets of the network to an address
# that no engine has.
forwards_to_lost() {
  for namespace in /var/run/docker/netns/*-"$(echo "$1" | cut -c 1-10)"; do
    for far in $(nsenter --net="$namespace" bridge fdb show 2>/dev/null | sed -n 's/.* dst \([0-9.]*\).*/\1/p'); do
      if is_lost "$far"; then return; fi
    done
  done
  return 1
}

# follow_moves NETWORK_ID. An engine keeps the first address that it has learned for a container
# until it restarts, and the kernel until the last container has left the network.
follow_moves() {
  [ -n "${ADDRESSES:-}" ] || return 0
  attached=$(timeout 20 docker ps --quiet --filter "network=${NAME:?}")
  [ -n "$attached" ] || return 0
  if forwards_to_lost "$1"; then
    echo "restarting Docker and its containers on $NAME, because another host's address has changed" >&2
    # shellcheck disable=SC2086 # one word a container
    timeout 120 docker stop $attached >/dev/null
    # The next run would not know which containers this one has stopped.
    restarted=0
    restart || restarted=$?
    # shellcheck disable=SC2086
    timeout 120 docker start $attached >/dev/null
    return "$restarted"
  fi
  # Another engine has released the endpoints that this one had at its old address.
  endpoints=$(store ls --quorum --recursive /docker/network/v1.0/endpoint) || return 0
  for container in $attached; do
    own=$(timeout 20 docker inspect --format "{{(index .NetworkSettings.Networks \"$NAME\").EndpointID}}" "$container") || continue
    case $endpoints in *"/$own"*) ;; *) timeout 120 docker restart "$container" >/dev/null ;; esac
  done
}
