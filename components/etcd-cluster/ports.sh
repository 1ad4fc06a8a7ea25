# shellcheck shell=sh
# Detects other processes that listen on the ports of the etcd member NAME. member.sh includes this
# file after process.sh.
#
# Variables:
#   CLIENT_PORT, PEER_PORT  TCP ports of the member

listeners() { ss -H -ltnp "sport = :$1" 2>/dev/null | sed -n 's/.*users:(("[^"]*",pid=\([0-9]*\).*/\1/p'; }

# holder_of PORT: prints the program name, process id and systemd unit of a process other than the
# member that listens on PORT.
holder_of() {
  for process in $(listeners "$1"); do
    [ "$process" != "$(nohup_pid || main_pid)" ] || continue
    # Skip a process that has already exited: a crash-looping member holds its port only briefly.
    called=$(cat "/proc/$process/comm" 2>/dev/null) || continue
    service=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$process/cgroup" 2>/dev/null | head -n 1)
    echo "$called, process $process${service:+, unit $service}" | printable
    return
  done
}

# Prints which of the member's ports is taken, and by which process; fails if both ports are free.
# While the member is running there is no conflict, because any other listener must be on a
# different address.
taken_port() {
  for port in "${CLIENT_PORT:?}" "${PEER_PORT:?}"; do
    holder=$(holder_of "$port")
    if [ -n "$holder" ] && ! running; then
      echo "port $port is taken ($holder)"
      return
    fi
  done
  return 1
}

check_ports() {
  command -v ss >/dev/null || refuse "cannot tell whether its ports are free before iproute2 is installed" 3
  if conflict=$(taken_port); then refuse "$conflict"; fi
}
