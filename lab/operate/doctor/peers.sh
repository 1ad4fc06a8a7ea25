# shellcheck shell=sh
# Verb: peers, which prints how a host reaches the others, a line `ADDRESS KEY VALUE` for each
# probe. Variables: PEERS, their addresses; PORTS, such as tcp/2379 and udp/4789; SIZE, the MTU of
# the host's own interface; SLOWNESS, the factor of time limits, by default 1.

# answer COMMAND RESULT: prints RESULT if the command succeeds, else `refused`, or `silent` as
# behind a firewall.
answer() {
  if said=$(timeout "$((2 * ${SLOWNESS:-1}))" bash --norc -c "$1" 2>&1); then
    echo "$2"
  else
    case $said in *refused*) echo refused ;; *) echo silent ;; esac
  fi
}

tcp() { echo "$1 tcp/$2 $(answer "exec 3<>/dev/tcp/$1/$2" open)"; }

# A closed port answers a datagram by an ICMP message, which makes the second datagram fail.
udp() { echo "$1 udp/$2 $(answer "exec 3<>/dev/udp/$1/$2 && echo >&3 && sleep 0.5 && echo >&3" silent)"; }

# The size of the largest packet that arrives unfragmented, of some common sizes.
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

# The address from which this host connects to a peer. A bare host may lack the program ip, so this
# asks the kernel by connecting a UDP socket, which sends nothing. /proc/net/udp has the address in
# hex, on amd64 and arm64 with its last byte first.
source_address() {
  # shellcheck disable=SC2016 # variables of the shell that is started
  bash --norc -c '
    exec 3<>"/dev/udp/$0/2380" || exit
    socket=$(readlink /proc/self/fd/3)
    while read -r _ hex _ _ _ _ _ _ _ inode _; do
      [ "$socket" != "socket:[$inode]" ] || printf "%s source %d.%d.%d.%d\n" "$0" "0x${hex:6:2}" "0x${hex:4:2}" "0x${hex:2:2}" "0x${hex:0:2}"
    done <<<"$(cat /proc/net/udp)"' "$1" 2>/dev/null
}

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
