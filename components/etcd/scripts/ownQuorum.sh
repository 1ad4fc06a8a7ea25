# shellcheck source-path=components/etcd/scripts
# Tells whether the etcd member NAME on this host runs, and whether that member has a quorum. The
# host may also run members of other clusters.
. ./cluster.sh
. ./systemctl.sh

# curl's exit code for a request that has timed out.
CURL_TIMED_OUT=28

# print_own_quorum CLIENT_URL PEER_URL: prints yes or no. Fails if neither is proven, because a "no"
# allows a recovery that can lose writes.
print_own_quorum() {
  local pid
  pid=$(print_member_pid) || return
  if [ -z "$pid" ]; then
    echo no
  elif is_healthy "$1" 2; then
    echo yes
  elif awaits_first_quorum "$1" "$2" || ! has_leader "$1"; then
    echo no
  else
    refuse "cannot tell whether it has a quorum: it has a leader, and fails etcd's health check"
  fi
}

# Prints the process id of the member, or nothing if the member does not run. Only the exit code 1
# of pidof(8) means that no etcd is running.
print_member_pid() {
  local pids pid command_line
  pids=$(pidof etcd) || [ $? = 1 ] ||
    refuse "pidof fails on this host, so it is unknown whether it runs; install sysvinit-utils"
  for pid in $pids; do
    if ! command_line=$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline"); then
      [ ! -e "/proc/$pid" ] || refuse "cannot tell whether it runs, because /proc/$pid/cmdline cannot be read"
    elif contains "$command_line" "etcd --name $NAME --initial-advertise"; then
      echo "$pid"
      return
    fi
  done
}

# awaits_first_quorum CLIENT_URL PEER_URL: after its start, etcd answers its peers at once, and lets
# clients wait until there is a quorum.
awaits_first_quorum() {
  local limit_sec="$((2 + EXTRA_SEC))" exit_code=0
  # Force HTTP/1.1, because with TLS etcd treats an HTTP/2 request on the peer port as gRPC.
  run_curl "$limit_sec" -f --http1.1 "$2/version" >/dev/null 2>&1 || return 1
  run_curl "$limit_sec" "$1/version" >/dev/null 2>&1 || exit_code=$?
  [ "$exit_code" -eq "$CURL_TIMED_OUT" ]
}

# has_leader CLIENT_URL: succeeds if the member reports a leader. Unlike etcd's health check, this
# distinguishes a lost quorum from a slow response. A unit that is still activating counts as having
# no leader, because etcd serves no clients before its first quorum.
has_leader() {
  local state status
  state=$(print_unit_property "$UNIT" ActiveState) || exit
  [ "$state" != activating ] || return 1
  status=$(run_etcdctl "$1" 3 endpoint status -w fields) || :
  case $status in
  *'"Leader" : 0'*) return 1 ;;
  *'"Leader" : '*) return 0 ;;
  *) refuse "cannot tell whether it has a quorum: $1: $(print_etcdctl_reason "$status")" ;;
  esac
}
