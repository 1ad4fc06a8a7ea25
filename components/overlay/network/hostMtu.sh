# shellcheck source-path=components/overlay/network
# Prints the MTU of the interface through which this host's engine reaches the other engines, or
# `unknown`.
#
# Variable:
#   JOINED  unused here; its value makes Pulumi delay this script until the engine advertises an
#           address to the cluster store
. ./mtu.sh

check() { :; }

up() {
  local mtu
  mtu=$(print_host_mtu) || exit
  echo "${mtu:-unknown}"
}

down() { :; }
