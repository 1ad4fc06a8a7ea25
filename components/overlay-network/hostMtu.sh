# shellcheck shell=sh
# Prints the MTU at which this host's engine reaches the others, or `unknown`. Variable: JOINED,
# which is known once the engine advertises an address.
# shellcheck source=components/cluster-store-engine/shown.sh
. ../cluster-store-engine/shown.sh
# shellcheck source=components/overlay-network/mtu.sh
. ./mtu.sh

check() { :; }
up() { host_mtu | grep . || echo unknown; }
down() { :; }
