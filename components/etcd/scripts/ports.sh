# shellcheck source-path=components/etcd/scripts
# Detects other processes that listen on the ports of the etcd member NAME. member.sh includes this
# file.
#
# Variables:
#   CLIENT_PORT, PEER_PORT  TCP ports of the member
. ./process.sh

check_ports() {
  local conflict
  has_program ss || refuse "cannot tell whether its ports are free before iproute2 is installed" 3
  conflict=$(print_port_conflict) || exit
  [ -z "$conflict" ] || refuse "$conflict"
}

holds_ports() {
  local conflict
  has_program ss || return 0
  conflict=$(print_port_conflict) || exit
  [ -z "$conflict" ] || drifted "$conflict"
}

# Prints which of the member's ports is taken, and by which process, or nothing if both ports are
# free. While the member is running there is no conflict, because any other listener must be on a
# different address.
print_port_conflict() {
  local port listener
  for port in "${CLIENT_PORT:?}" "${PEER_PORT:?}"; do
    listener=$(print_other_listener "$port") || return
    if [ -n "$listener" ] && ! is_etcd_running; then
      echo "port $port is taken ($listener)"
      return
    fi
  done
}

# print_other_listener PORT: prints the program name, process id and systemd unit of a process other
# than the member that listens on PORT, if there is any.
print_other_listener() {
  local pids own_pid pid program service
  pids=$(list_listening_pids "$1") || return
  [ -n "$pids" ] || return 0
  own_pid=$(print_nohup_pid) || return
  [ -n "$own_pid" ] || own_pid=$(print_main_pid) || return
  for pid in $pids; do
    [ "$pid" != "$own_pid" ] || continue
    if ! program=$(cat "/proc/$pid/comm" 2>/dev/null); then
      # Skip a process that has already exited: a crash-looping member holds its port only briefly.
      [ -e "/proc/$pid" ] || continue
      return 1
    fi
    service=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$pid/cgroup" 2>/dev/null | head -n 1)
    print_printable "$program, process $pid${service:+, unit $service}"
    return
  done
}

# list_listening_pids PORT
list_listening_pids() {
  local sockets
  sockets=$(ss -H -ltnp "sport = :$1" 2>/dev/null) ||
    refuse "cannot tell whether port $1 is free; ss -ltnp says why" 3
  echo "$sockets" | sed -n 's/.*users:(("[^"]*",pid=\([0-9]*\).*/\1/p'
}
