# shellcheck source-path=components/compose/prove/overlay
# Runs on one host of an overlay. A station is a temporary container on that overlay.
#
# Variables: those of temporary.sh, and
#   NETWORK   the overlay's id
# The caller defines `run_station`, and `connect ADDRESS`, which runs connect.sh in the station.
. ../temporary.sh

start() {
  remove_container
  make_image || return
  for _ in 1 2 3; do
    if said=$(run_station 2>&1); then
      engine inspect --format '<dockernet:address> {{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$CONTAINER"
      return
    fi
    may_be_lost_race "$said" || break
    remove_container
  done
  echo "$said"
}

# Nothing listens in a station, so a refused connection proves that packets pass both ways.
is_answered() {
  said=$(connect "$1" 2>&1)
  [ "${said##* }" = refused ]
}

pings() { engine exec "$CONTAINER" ping -c 1 -W "$SLOWNESS" -s "$2" "$1" >/dev/null 2>&1; }

# A lost large ping proves something only if small pings are answered.
fate_of_large_packets() {
  fate="large lost"
  mtu=$(engine exec "$CONTAINER" cat /sys/class/net/eth0/mtu) || mtu=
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
is_announced() { is_answered "$1" || ! engine exec "$CONTAINER" cat /proc/net/arp | grep -q "^$1 .* 0x0 "; }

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

finish() { clean_up "${NETWORK:?}"; }
