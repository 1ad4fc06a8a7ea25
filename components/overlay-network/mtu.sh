# shellcheck shell=sh
# The MTU between the hosts of an overlay network. Docker assumes 1500 and gives containers 50 bytes
# less, for VXLAN. Variables of mtu_options: MTU, of the settings, and OTHER_MTUS, those of the
# other hosts; each may be empty. A script includes this file with shown.sh of the cluster store.

# Prints the MTU of the interface with the address that this host's engine advertises; nothing if
# that is unknown.
host_mtu() {
  advertised=$(timeout 20 docker info --format '{{.Swarm.NodeAddr}}' 2>/dev/null </dev/null | grep . || shown_store | sed 's/.* //; s/:.*//')
  [ -n "$advertised" ] || return 0
  device=$(ip -o -4 address show to "$advertised" 2>/dev/null | awk '{ print $2; exit }')
  cat "/sys/class/net/$device/mtu" 2>/dev/null || :
}

# Prints the option of `docker network create`. A larger MTU than 1500 is not followed: a router
# between the hosts may not carry it.
mtu_options() {
  # shellcheck disable=SC2086 # one word a host
  least=${MTU:-$(printf '%s\n' "$(host_mtu)" ${OTHER_MTUS-} | awk '/^[0-9]+$/ && $0 < 1500' | sort -n | head -n 1)}
  [ -z "$least" ] || echo "--opt com.docker.network.driver.mtu=$least"
}
