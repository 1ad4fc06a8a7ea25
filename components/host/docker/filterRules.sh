# shellcheck source-path=components/host/docker
# The rules of the bridge filter. Before version 28, Docker forwards the packets that another
# machine routes to a container's own address, or to 127.0.0.1, and so opens ports that were
# published only for the host. The filter drops those packets.
#
# filterRestore.sh runs these functions without `set -e`, so each function checks its commands itself.
. ../library/chains.sh

FILTER_FOLDER=/var/lib/dockernet-bridges
FILTER_CHAIN=dockernet-bridges
# Docker moves its own rules to the top of FORWARD, but runs this chain first and never flushes it.
PARENT_CHAIN=DOCKER-USER
# Docker keeps a rule `-o BRIDGE -j DROP` in this chain for each of its bridges. A jump to the chain
# therefore covers later bridges of any name, and no bridge of other software.
BRIDGE_DROPS=DOCKER-ISOLATION-STAGE-2

# Writes the chain, or removes the chain if the engine has been upgraded. Saves a listing of the
# chain for the drift probe, because iptables rewords the rules.
apply_filter() {
  local rules position listing
  if ! is_filter_needed; then
    remove_chain iptables $FILTER_CHAIN
    return
  fi
  ensure_chain $PARENT_CHAIN || return
  ensure_chain $BRIDGE_DROPS || return
  rules=$(print_filter_rules) || return
  position=$(print_jump_position) || return
  write_chain iptables $FILTER_CHAIN "$rules" "$position" || return
  listing=$(print_chain iptables $FILTER_CHAIN) || return
  echo "$listing" >"$FILTER_FOLDER/iptables"
}

is_filter_needed() {
  local banner
  command -v dockerd >/dev/null || return 1
  banner=$(dockerd --version) || exit
  matches "$banner" '^Docker version (1[0-9]|2[0-7])\.'
}

# ensure_chain NAME: at boot, the engine has not created its chains yet.
ensure_chain() {
  local all_rules
  all_rules=$(iptables --wait -S) || return
  has_line "$all_rules" "-N $1" || iptables --wait -N "$1"
}

# The chain never accepts a packet, so Docker's rules still judge replies, connections to published
# ports (DNAT), and packets between the containers of one bridge.
print_filter_rules() {
  echo "-m conntrack --ctstate RELATED,ESTABLISHED -j RETURN"
  echo "-m conntrack --ctorigdst 127.0.0.0/8 -j $BRIDGE_DROPS"
  echo "-m conntrack --ctstate DNAT -j RETURN"
  echo "-m physdev --physdev-is-bridged -j RETURN"
  echo "-j $BRIDGE_DROPS"
}

# Prints the number of the first RETURN rule of DOCKER-USER, or the number after the last rule. So
# an administrator's ACCEPT rule can admit a sender, and no RETURN rule skips the filter.
print_jump_position() {
  local parent_rules
  parent_rules=$(iptables --wait -S $PARENT_CHAIN) || return
  echo "$parent_rules" | awk '/ -j RETURN$/ { exit } $1 == "-A" { count++ } END { print count + 1 }'
}
