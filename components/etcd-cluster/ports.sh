# shellcheck shell=sh
# Who else listens on the ports of the member NAME. A member's script includes this file (member.sh)
# after process.sh. Variables: CLIENT_PORT, PEER_PORT.

listeners() { ss -H -ltnp "sport = :$1" 2>/dev/null | sed -n 's/.*users:(("[^"]*",pid=\([0-9]*\).*/\1/p'; }

# holder_of PORT: the program, process and unit of a listener that is not the member
holder_of() {
  for process in $(listeners "$1"); do
    [ "$process" != "$(nohup_pid || main_pid)" ] || continue
    # A member in a crash loop has a port for a moment.
    called=$(cat "/proc/$process/comm" 2>/dev/null) || continue
    service=$(sed -n 's|.*/\([^/]*\.service\)$|\1|p' "/proc/$process/cgroup" 2>/dev/null | head -n 1)
    echo "$called, process $process${service:+, unit $service}" | printable
    return
  done
}

# Says which port is taken, and by whom; fails if none is. Beside a member that runs, others listen
# on other addresses.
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
