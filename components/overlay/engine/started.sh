# shellcheck source-path=components/overlay/engine
# Repairs containers and endpoints after each start of an engine with a cluster store. engine.sh
# installs this script on the host, as the unit's ExecStartPost. After a crash of the host, or a
# stop during which etcd lost its quorum, the engine or the store still lists endpoints of
# containers whose network namespaces are gone.
#
# The script runs without `set -e`, so that a failed repair does not prevent the others.
#
# Variable:
#   INVOCATION_ID  systemd's id of this start of the unit
. ./endpoints.sh
. ./unrestored.sh

# The engine logs this about a stale endpoint in the store, and never removes that endpoint.
NAME_TAKEN_MESSAGE="already exists in network"

repair_after_start() {
  local ready_time engine_log
  ready_time=$(date +%s.%N)
  engine_log=$(print_engine_log)
  start_containers_stopped_by_engine "$ready_time"
  has_endpoint_errors "$engine_log" || return 0
  read_store_and_address     # Sets STORE and ADDRESS for the next step.
  release_stale_endpoints "" # Of all networks.
  if mark_if_unrestored; then
    queue_engine_restart
  else
    start_containers_blocked_by_endpoints "$engine_log"
  fi
}

# start_containers_stopped_by_engine READY_TIME: after an up, the engine leaves containers running
# when it stops (live-restore, see restart.sh). Its next start stops them as if a user had, and so
# keeps those with the policy unless-stopped down. No user can stop a container before READY_TIME.
start_containers_stopped_by_engine() {
  local start_time id policy finished_at
  start_time=$(print_engine_start_time)
  # Without that time, a container that someone stopped long ago would look the same.
  [ -n "$start_time" ] || return 0
  list_exited_containers | while read -r id policy finished_at; do
    if [ "$policy" = unless-stopped ] && is_date_between "$finished_at" "$start_time" "$1"; then
      start_container "$id"
    fi
  done
}

# Prints the time of the first log line of this start, in seconds since 1970.
print_engine_start_time() {
  journalctl -q "_SYSTEMD_INVOCATION_ID=$INVOCATION_ID" -o short-unix | sed -n '1s/ .*//p'
}

# Prints a line `ID RESTART_POLICY FINISHED_AT` for each container.
list_exited_containers() {
  local format='{{.Id}} {{.HostConfig.RestartPolicy.Name}} {{.State.FinishedAt}}'
  local ids
  ids=$(timeout 20 docker ps --all --quiet --filter status=exited) || return
  echo "$ids" | xargs -r timeout 20 docker inspect --format "$format"
}

# is_date_between DATE FIRST_SEC LAST_SEC: the limits are seconds since 1970, with fractions.
is_date_between() {
  local seconds median
  seconds=$(date -d "$1" +%s.%N) || return 1
  median=$(printf '%s\n' "$2" "$seconds" "$3" | sort -g | sed -n 2p)
  [ "$median" = "$seconds" ]
}

start_container() { timeout 60 docker start "$1" >/dev/null </dev/null; }

# has_endpoint_errors ENGINE_LOG
has_endpoint_errors() {
  contains "$1" "$NAME_TAKEN_MESSAGE" || contains "$1" "$UNRESTORED_MESSAGE"
}

# If both hosts have crashed and etcd is slow, the restore fails several times in a row. So each
# restart waits longer than the last, and the restarts end after 24 failures in five minutes.
queue_engine_restart() {
  local recent_log failures
  recent_log=$(journalctl -u docker.service --since -5min -o cat)
  failures=$(select_lines "$recent_log" -c "$UNRESTORED_MESSAGE") || return
  [ "$failures" -le 24 ] || return 0
  sleep $((failures < 6 ? failures : 6))
  systemctl --no-block restart docker.service
}

# start_containers_blocked_by_endpoints ENGINE_LOG
start_containers_blocked_by_endpoints() {
  local failure="failed to start container.* container=\([0-9a-f]*\) .*$NAME_TAKEN_MESSAGE"
  local ids id
  ids=$(echo "$1" | sed -n "s/.*$failure.*/\1/p")
  for id in $ids; do start_container "$id"; done
}

repair_after_start
