# shellcheck source-path=components/etcd/scripts
# Starts and stops the process of the etcd member NAME on this host, either as a systemd unit
# (unit.sh) or unsupervised (nohup.sh). Both run etcd with print_etcd_arguments of member.sh.
#
# Variables:
#   ADDRESS     IPv4 address of the member
#   PEER_PORT   TCP port of the member for its peers
#   SUPERVISOR  systemd or nohup
. ./data.sh
. ./log.sh
. ./unit.sh
. ./nohup.sh

# Starts or restarts etcd with the configured settings, and does not wait for a quorum.
start_etcd() {
  "start_$SUPERVISOR" # start_systemd or start_nohup
  await_listening
  await_data
}

# Waits until the member listens on its peer port, and rolls back if the member exits. The client
# port cannot be used for this, because etcd serves clients only once there is a quorum.
await_listening() {
  local sockets attempts_left=150
  while [ "$attempts_left" -gt 0 ]; do
    sockets=$(ss -H -ltn "src $ADDRESS and sport = :$PEER_PORT") || sockets=
    if [ -n "$sockets" ]; then return 0; fi
    if has_etcd_exited; then break; fi
    sleep 0.1
    attempts_left=$((attempts_left - 1))
  done
  echo "etcd member $NAME: it does not stay up; its last lines:" >&2
  print_last_log_lines >&2
  roll_back_unit
  return 1
}

# Succeeds only if etcd is known to have exited since its start. The caller asks again otherwise.
has_etcd_exited() {
  local restart_count pid
  if [ "$SUPERVISOR" = systemd ]; then
    restart_count=$(print_unit_property "$UNIT" NRestarts) || return 1
    [ "${restart_count:-0}" -gt 0 ]
  else
    pid=$(cat "$PID_FILE") || return 1
    if kill -0 "$pid" 2>/dev/null; then return 1; fi
  fi
}

# Waits until etcd has created its data, which happens after etcd starts listening. Then removes the
# marker file MAY_BE_EMPTY, so that the systemd unit refuses any later start without data.
await_data() {
  local attempts_left=100
  until has_data; do
    [ "$attempts_left" -gt 0 ] || return 0
    sleep 0.1
    attempts_left=$((attempts_left - 1))
  done
  rm -f "$MAY_BE_EMPTY"
}

# Stops the member and refuses unless the stop is confirmed, so that the caller can safely copy or
# delete the data.
stop_etcd() {
  local unconfirmed="systemd does not confirm that it has stopped, so its data was left unchanged"
  local state main_pid
  if [ -e "$UNIT_FILE" ]; then systemctl stop "$UNIT" || :; fi
  stop_nohup
  state=$(print_unit_state) || refuse "$unconfirmed"
  if has_nohup_process || [ "$state" = active ] || [ "$state" = activating ]; then
    refuse "it could not be stopped, so its data was left unchanged"
  fi
  [ -e "$UNIT_FILE" ] || return 0
  main_pid=$(print_main_pid) || refuse "$unconfirmed"
  [ "$main_pid" = 0 ] || refuse "$unconfirmed"
}

# Succeeds if etcd runs under either supervisor, with or without a quorum.
is_etcd_running() {
  local state
  if has_nohup_process; then return 0; fi
  state=$(print_unit_state) || exit
  case $state in
  active) return 0 ;;
  activating) has_stable_process ;;
  *) return 1 ;;
  esac
}

is_running_as_configured() {
  if [ "$SUPERVISOR" = systemd ]; then
    has_wanted_unit && is_etcd_running
  else
    has_wanted_arguments && has_nohup_process && has_wanted_certificates
  fi
}
