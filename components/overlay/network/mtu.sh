# shellcheck source-path=components/overlay/network
# Determines the MTU between the hosts of an overlay network. Docker assumes 1500 and gives
# containers 50 bytes less, to leave room for VXLAN.
#
# Variables of print_mtu_option:
#   MTU         the MTU that the user configured; may be empty
#   OTHER_MTUS  the MTUs of the other hosts, each a number or `unknown`; may be empty
. ../../host/library/shown.sh
. ../../host/library/text.sh

# Prints the MTU option for `docker network create`: the configured MTU, or else the smallest host
# MTU. Prints nothing if Docker's default fits.
print_mtu_option() {
  local mtu="${MTU-}"
  if [ -z "$mtu" ]; then mtu=$(print_smallest_mtu) || return; fi
  if [ -n "$mtu" ]; then echo "--opt com.docker.network.driver.mtu=$mtu"; fi
}

# Prints the smallest MTU of all hosts if it is below 1500. MTUs above 1500 are ignored, because a
# router between the hosts may not carry larger packets.
print_smallest_mtu() {
  local host_mtu mtu smallest=1500
  host_mtu=$(print_host_mtu) || return
  for mtu in $host_mtu ${OTHER_MTUS-}; do
    case $mtu in *[!0-9]*) continue ;; esac
    if [ "$mtu" -lt "$smallest" ]; then smallest=$mtu; fi
  done
  if [ "$smallest" -lt 1500 ]; then echo "$smallest"; fi
}

# Prints the MTU of the interface that has the engine's advertised address. Prints nothing if there
# is no such address or interface, or if the host lacks the program ip.
print_host_mtu() {
  local address interface
  if ! address=$(print_advertised_address); then
    echo "the Docker engine does not answer, so this host's MTU is unknown; start the engine, then try again" >&2
    return 1
  fi
  [ -n "$address" ] || return 0
  command -v ip >/dev/null || return 0
  interface=$(print_interface_with_address "$address") || return
  [ -n "$interface" ] || return 0
  print_file_if_present "/sys/class/net/$interface/mtu"
}

# Prints the address that the engine advertises to its swarm or cluster store, or nothing if the
# engine has neither. Fails if the engine does not answer.
print_advertised_address() {
  local address store
  address=$(timeout 20 docker info --format '{{.Swarm.NodeAddr}}' 2>/dev/null </dev/null) || return
  if [ -z "$address" ]; then
    store=$(print_cluster_store) || return
    address=${store##* }
    address=${address%%:*}
  fi
  echo "$address"
}

# print_interface_with_address ADDRESS
print_interface_with_address() {
  local addresses
  addresses=$(ip -o -4 address show) || return
  echo "$addresses" | awk -v wanted="$1" '{ sub("/.*", "", $4) } $4 == wanted { print $2; exit }'
}
