# shellcheck source-path=components/etcd/scripts
# Detects other processes that listen on the ports of the etcd member NAME. member.sh includes this
# file.
#
# Variables:
#   ADDRESS                 IPv4 address of the member
#   CLIENT_PORT, PEER_PORT  TCP ports of the member
#   METRICS_PORT            TCP port of the member's metrics; may be empty
. ./ownership.sh
. ./process.sh

# up checks the ports again, after it has installed ss and stopped a stray etcd.service.
check_listeners() {
  if has_program ss && ! is_packaged_unit_stray; then check_ports; fi
}

check_ports() {
  local conflict
  has_program ss || refuse "cannot tell whether its ports are free before iproute2 is installed" 3
  conflict=$(print_port_conflict) || exit
  [ -z "$conflict" ] || refuse "$conflict; choose another port, or stop that process"
}

holds_ports() {
  local conflict
  has_program ss || return 0
  conflict=$(print_port_conflict) || exit
  [ -z "$conflict" ] || drifted "$conflict"
}

# Prints which of the member's ports is taken, and by which process, or nothing if all ports are
# free.
print_port_conflict() {
  local socket listener
  for socket in $(list_wanted_sockets); do
    listener=$(print_other_listener "$socket") || return
    if [ -n "$listener" ]; then
      echo "port ${socket#*:} is taken ($listener)"
      return
    fi
  done
}

# print_other_listener ADDRESS:PORT: prints the program name, process id and systemd unit of a
# process other than the member that keeps the member from listening there, if there is any.
print_other_listener() {
  local pids own_pid pid program service
  pids=$(list_listening_pids "${1%:*}" "${1#*:}") || return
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

# list_listening_pids ADDRESS PORT: a listener on all IPv4 addresses counts too.
list_listening_pids() {
  local sockets
  sockets=$(ss -H -ltnp "sport = :$2" 2>/dev/null) ||
    refuse "cannot tell whether port $2 is free; ss -ltnp says why" 3
  echo "$sockets" | awk -v wanted="$1" '
    { address = $4; sub(/(%.*)?:[0-9]+$/, "", address); gsub(/^\[::ffff:|\]$/, "", address) }
    address != wanted && address != "0.0.0.0" && address != "*" { next }
    match($0, /,pid=[0-9]+/) { print substr($0, RSTART + 5, RLENGTH - 5) }'
}
