# shellcheck source-path=components/etcd/scripts
# Runs a temporary etcd in a network namespace of its own. Such an etcd has a real member's id, and
# contacts the other members while it replays the log, even with --force-new-cluster. In the
# namespace it reaches no member, and no client can write to it.
. ./common.sh

isolated_pid=

check_isolation() {
  local output
  output=$(unshare --net nsenter --version 2>&1) ||
    refuse "a temporary etcd needs a network namespace, and the programs unshare and nsenter: $output"
}

# start_isolated_etcd LOG PORT PROGRAM ARGUMENT...: sets isolated_pid, and waits until etcd listens
# on PORT. Fails if etcd exits. Every address is local in the namespace, so etcd can keep its URLs.
start_isolated_etcd() {
  local log="$1" port="$2" attempts_left=300
  local architecture_variable
  shift 2
  architecture_variable=$(print_architecture_variable) || return
  # shellcheck disable=SC2086 # no word or one
  unshare --net sh -c 'ip link set lo up && ip route add local default dev lo && exec "$@"' sh \
    env NO_PROXY='*' $architecture_variable "$@" </dev/null >"$log" 2>&1 &
  isolated_pid=$!
  until is_isolated_etcd_listening "$port"; do
    if [ "$attempts_left" -eq 0 ] || ! is_isolated_etcd_running; then return 1; fi
    attempts_left=$((attempts_left - 1))
    sleep 0.05
  done
}

is_isolated_etcd_running() { kill -0 "$isolated_pid" 2>/dev/null; }

# is_isolated_etcd_listening PORT: the process begins in this script's namespace.
is_isolated_etcd_listening() {
  local own_namespace namespace sockets
  own_namespace=$(readlink /proc/self/ns/net) || return
  namespace=$(readlink "/proc/$isolated_pid/ns/net") || return
  [ "$namespace" != "$own_namespace" ] || return 1
  sockets=$(enter_isolation ss -H -ltn "sport = :$1" 2>/dev/null) || return
  [ -n "$sockets" ]
}

stop_isolated_etcd() {
  [ -z "$isolated_pid" ] || end_process "$isolated_pid" 2>/dev/null || return
  isolated_pid=
}

enter_isolation() { nsenter --target "$isolated_pid" --net "$@"; }

# in_isolation FUNCTION ARGUMENT...: calls a function so that its curl and etcdctl ask the isolated
# etcd. call_etcdctl always runs etcdctl under `timeout`.
# shellcheck disable=SC2317,SC2329 # called by that function
in_isolation() (
  curl() { enter_isolation curl "$@"; }
  timeout() { enter_isolation timeout "$@"; }
  "$@"
)
