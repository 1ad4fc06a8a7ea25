# shellcheck source-path=components/overlay/engine
# Makes a restarted engine gossip with all other engines; gossip.sh explains how engines split into
# groups. engine.sh describes the variables.
#
# A failure of these functions rolls the new configuration back, and they run without `set -e`. So
# if the groups cannot be determined, they leave the engine as it is and succeed.
. ../../host/library/gossip.sh
. ./registration.sh
. ./restart.sh

# Restarts the engine if its gossip name may conflict after the host's address has changed. The
# other engines declare the old address failed within 10 s and keep its name reserved for another
# 30 s, so the restart is delayed by 40 s.
reclaim_gossip_name() {
  # The engine logs a conflict only after it has begun to gossip.
  if ! may_name_be_taken && await_gossip; then sleep 2; fi
  may_name_be_taken || return 0
  echo "restarting Docker in 40 s, when the other engines have dropped this host's old address" >&2
  sleep 40
  restart_engine || return
  await_registration
}

# Waits until this engine gossips with all other engines. If the engines have split into separate
# groups, restarts this engine up to five times. After each restart it joins a random engine.
merge_gossip_groups() {
  local missing_engines restart_count=0
  while :; do
    await_gossip || return
    missing_engines=$(list_engines_missing_after_wait)
    [ -n "$missing_engines" ] || return 0
    [ "$restart_count" -lt 5 ] || return 0
    is_engine_to_restart "$missing_engines" || return 0
    missing_engines=$(echo "$missing_engines" | paste -sd ' ' -)
    echo "restarting Docker, because it has not connected to the engines at $missing_engines" >&2
    restart_engine || return
    await_registration || return
    restart_count=$((restart_count + 1))
  done
}

# Gives the other engines 5 s to appear in this engine's group, and prints those that have not.
list_engines_missing_after_wait() {
  local missing_engines=
  for _ in $(seq 10); do
    missing_engines=$(list_missing_engines) || return 0
    [ -n "$missing_engines" ] || return 0
    sleep 0.5
  done
  echo "$missing_engines"
}

# Prints the addresses of engines that are registered in etcd and accept connections on the gossip
# port, but are missing from this engine's group.
list_missing_engines() {
  local group registered_engines engine address
  group=$(list_gossip_peers) || return
  [ -n "$group" ] || return 0
  registered_engines=$(list_registered_engines) || return
  registered_engines=$(echo "$registered_engines" | sort -V) || return
  for engine in $registered_engines; do
    address=${engine%%:*}
    if ! has_line "$group" "$address" && is_gossip_port_open "$address"; then echo "$address"; fi
  done
}

# is_gossip_port_open ADDRESS: on a host without curl, every port counts as open.
is_gossip_port_open() {
  local connection_count
  has_program curl || return 0
  # The port does not speak HTTP, so curl fails even after it has connected.
  connection_count=$(curl -q --noproxy '*' -s -o /dev/null -m 1 -w '%{num_connects}' \
    "http://$1:$GOSSIP_PORT" </dev/null) || :
  [ "$connection_count" = 1 ]
}

# is_engine_to_restart MISSING_ADDRESSES: succeeds if this engine should restart to merge the
# groups. Only the engine with the lowest address of each group restarts, and the group with the
# lowest address of all stays put.
is_engine_to_restart() {
  local group lowest_of_group lowest_of_all
  group=$(list_gossip_peers) || return 1
  lowest_of_group=$(print_lowest_address "$group") || return 1
  lowest_of_all=$(print_lowest_address "$group$NEWLINE$1") || return 1
  [ "$lowest_of_group" = "${ADDRESS:?}" ] && [ "$lowest_of_all" != "$ADDRESS" ]
}

# print_lowest_address LINES
print_lowest_address() {
  local sorted
  sorted=$(echo "$1" | sort -V) || return
  echo "${sorted%%"$NEWLINE"*}"
}
