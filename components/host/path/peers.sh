# The verb `peers` probes the network path from this host to the other hosts, and prints a line
# `ADDRESS KEY VALUE` for each probe. testPath.ts calls the single probes. Nothing is changed.
#
# Variables of `peers`:
#   PEERS     the addresses of the other hosts
#   PORTS     the ports to probe, such as tcp/2379 and udp/4789
#   SIZE      the MTU of this host's interface
#   SLOWNESS  the factor for time limits; default 1

# answer COMMAND RESULT: runs COMMAND, which connects to a peer's port, and prints RESULT if it
# succeeds. Otherwise prints `refused` if the connection was refused, or `silent` for any other
# failure, such as a firewall that drops packets.
answer() {
  if said=$(timeout "$((2 * ${SLOWNESS:-1}))" bash --norc -c "$1" 2>&1); then
    echo "$2"
  else
    case $said in *refused*) echo refused ;; *) echo silent ;; esac
  fi
}

tcp() { echo "$1 tcp/$2 $(answer "exec 3<>/dev/tcp/$1/$2" open)"; }

# udp ADDRESS PORT: probes a UDP port with two datagrams. A closed port responds to the first
# datagram with an ICMP error, which makes sending the second datagram fail.
udp() { echo "$1 udp/$2 $(answer "exec 3<>/dev/udp/$1/$2 && echo >&3 && sleep 0.5 && echo >&3" silent)"; }

# whole ADDRESS: prints the path MTU to a peer, by pinging with common packet sizes until a packet
# arrives unfragmented. Prints 0 if no ping is answered.
whole() {
  if ! command -v ping >/dev/null; then
    echo "$1 whole no-ping"
    return
  fi
  for size in "${SIZE:?}" 1500 1492 1480 1460 1450 1400 1280; do
    [ "$size" -le "$SIZE" ] || continue
    if ping -n -q -c 1 -W "${SLOWNESS:-1}" -M "do" -s $((size - 28)) "$1" >/dev/null 2>&1; then
      echo "$1 whole $size"
      return
    fi
  done
  echo "$1 whole 0"
}

# source_address ADDRESS: prints the source address that this host uses to reach a peer. A new host
# may lack the `ip` command, so the function connects a UDP socket, which sends nothing, and reads
# the socket's address from /proc/net/udp. That file has the address in hex, with the bytes reversed
# on amd64 and arm64.
source_address() {
  # shellcheck disable=SC2016 # variables of the shell that is started
  bash --norc -c '
    exec 3<>"/dev/udp/$0/2380" || exit
    socket=$(readlink /proc/self/fd/3)
    while read -r _ hex _ _ _ _ _ _ _ inode _; do
      [ "$socket" != "socket:[$inode]" ] || printf "%s source %d.%d.%d.%d\n" "$0" "0x${hex:6:2}" "0x${hex:4:2}" "0x${hex:2:2}" "0x${hex:0:2}"
    done <<<"$(cat /proc/net/udp)"' "$1" 2>/dev/null
}

# send_datagrams ADDRESS PORT COUNT: each datagram gets a new socket, so that an ICMP error does not
# hold back the next datagram.
send_datagrams() {
  # shellcheck disable=SC2016 # variables of the shell that is started
  bash --norc -c 'for ((n = 0; n < $2; n++)); do exec 3<>"/dev/udp/$0/$1" || exit; echo >&3; done; echo "$0 sent $n"' "$@" 2>/dev/null
}

# arrivals PORT: prints how many UDP datagrams have passed this host's firewall, to open or closed
# ports. The kernel counts a datagram to an open port only when a program reads the datagram, so the
# function also prints `unread` if datagrams wait at PORT. The queues come first, so that a datagram
# that is read meanwhile is in the count.
arrivals() {
  cat /proc/net/udp /proc/net/udp6 2>/dev/null |
    awk -v port="$(printf ':%04X$' "$1")" '$2 ~ port && $5 !~ /:0+$/ { print "unread", $5 }'
  awk '$1 == "Udp:" && $2 ~ /^[0-9]/ { printf "arrivals %.0f\n", $2 + $3 + $4 }' /proc/net/snmp
}

device_with() { ip -o -4 address show to "$1" 2>/dev/null | awk '{ print "device", $2; exit }'; }

peers() {
  for peer in ${PEERS-}; do
    whole "$peer" &
    if command -v bash >/dev/null; then
      source_address "$peer" &
      for port in ${PORTS-}; do "${port%/*}" "$peer" "${port#*/}" & done
    fi
  done
  wait
}
