# shellcheck shell=sh
# Determines the MTU between the hosts of an overlay network. Docker assumes 1500 and gives
# containers 50 bytes less, to leave room for VXLAN. The including script must also include the
# file host-script/shown.sh.
#
# Variables of mtu_options:
#   MTU         the MTU that the user configured; may be empty
#   OTHER_MTUS  the MTUs of the other hosts; may be empty

# Prints the MTU of the interface that has the engine's advertised address, or nothing if the
# address or interface is unknown.
host_mtu() {
  advertised=$(timeout 20 docker info --format '{{.Swarm.NodeAddr}}' 2>/dev/null </dev/null | grep . || print_cluster_store | sed 's/.* //; s/:.*//')
  [ -n "$advertised" ] || return 0
  device=$(ip -o -4 address show to "$advertised" 2>/dev/null | awk '{ print $2; exit }')
  cat "/sys/class/net/$device/mtu" 2>/dev/null || :
}

# Prints the MTU option for `docker network create`: the configured MTU, or else the smallest host
# MTU. Host MTUs above 1500 are ignored, because a router between the hosts may not carry larger
# packets.
mtu_options() {
  # shellcheck disable=SC2086 # one word a host
  least=${MTU:-$(printf '%s\n' "$(host_mtu)" ${OTHER_MTUS-} | awk '/^[0-9]+$/ && $0 < 1500' | sort -n | head -n 1)}
  [ -z "$least" ] || echo "--opt com.docker.network.driver.mtu=$least"
}
