# shellcheck shell=sh
# Runs on one host of an overlay. A station is a temporary container on that overlay.
#
# Variables: BORROWED (see borrow.sh), and
#   STATION   the container's name
#   NETWORK   the overlay's id
#   SLOWNESS  the factor for time limits
# The caller defines `run_station`, and `connect ADDRESS`, which runs connect.sh in the station.
# shellcheck source=components/shell/path.sh
. ../../../shell/path.sh
# shellcheck source=components/compose/prove/borrow.sh
. ../borrow.sh
# shellcheck source=components/swarm-cluster/await.sh
. ../../../swarm-cluster/await.sh

engine() { timeout "$((30 * ${SLOWNESS:?}))" docker "$@"; }
remove_container() { engine rm --force "${STATION:?}" >/dev/null 2>&1; }

start() {
  remove_container
  make_image || return
  # A busy engine can lose a race as it joins an overlay.
  for _ in 1 2 3; do
    if said=$(run_station 2>&1); then
      engine inspect --format '<dockernet:address> {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$STATION"
      return
    fi
    case $said in *"attaching to network failed"* | *"network "*" not found"*) remove_container ;; *) break ;; esac
  done
  echo "$said"
}

# Nothing listens in a station, so a refused connection proves that packets pass both ways.
is_answered() {
  said=$(connect "$1" 2>&1)
  [ "${said##* }" = refused ]
}

pings() { engine exec "$STATION" ping -c 1 -W "$SLOWNESS" -s "$2" "$1" >/dev/null 2>&1; }

# A lost large ping proves something only if small pings are answered.
fate_of_large_packets() {
  fate="large lost"
  mtu=$(engine exec "$STATION" cat /sys/class/net/eth0/mtu) || mtu=
  for _ in 1 2 3; do
    if [ -n "$mtu" ] && pings "$1" "$((mtu - 28))"; then
      fate=carried
      break
    fi
    [ -n "$mtu" ] && pings "$1" 56 || fate="large untested"
  done
  echo "$fate"
}

# ARP for a remote station succeeds once gossip has announced the station, even if VXLAN is blocked.
is_announced() { is_answered "$1" || ! engine exec "$STATION" cat /proc/net/arp | grep -q "^$1 .* 0x0 "; }

# try PAIR ADDRESS
try() {
  # After a firewall has been opened, the engines need up to a minute to find each other.
  await "$((70 * SLOWNESS))" is_announced "$2"
  if ! await "$((5 * SLOWNESS))" is_answered "$2"; then
    case $said in
    *" silent" | *" unreachable") echo "<dockernet:overlay> $1 lost" ;;
    *) echo "$said" | sed 's/^<dockernet:.* failed //' ;;
    esac
  else
    echo "<dockernet:overlay> $1 $(fate_of_large_packets "$2")"
  fi
}

# An engine dismantles an overlay after its last container, and a service that starts meanwhile
# fails to attach. The last endpoint to go is the engine's own.
is_settled() { [ "$(engine network inspect --format '{{len .Containers}}' "${NETWORK:?}" 2>/dev/null)" != 1 ]; }

finish() {
  remove_container
  remove_image
  await "$((3 * SLOWNESS))" is_settled
}
