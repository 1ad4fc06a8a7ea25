# shellcheck shell=sh
# Prints the MTU of the interface through which this host's engine reaches the other engines, or
# `unknown`.
#
# Variable:
#   JOINED  not read; makes Pulumi wait until the engine advertises an address
# shellcheck source=components/cluster-store-engine/shown.sh
. ../cluster-store-engine/shown.sh
# shellcheck source=components/overlay-network/mtu.sh
. ./mtu.sh

check() { :; }
up() { host_mtu | grep . || echo unknown; }
down() { :; }
