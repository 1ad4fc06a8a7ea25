# shellcheck shell=sh
# Lets the engine of a swarm's first manager join through another manager. node.sh then finds the
# engine in the swarm, and creates no swarm. An engine that is in a swarm stays as it is.
# `lab recover` calls the function rejoin.
#
# Variables:
#   JOIN    the address of the other manager
#   TOKEN   the join token for managers
#   ADDRESS, DATA_ADDRESS, OWNER, PEERS  as in node.sh
# shellcheck source=components/swarm-cluster/membership.sh
. ./membership.sh

check() {
  as_root
  [ "${VERB-}" != update ] || return 0
  check_engine
  check_address
}

# A later update, as for a new SSH key, would find JOIN and TOKEN outdated.
up() { [ "${VERB:?}" = update ] || rejoin; }

rejoin() {
  as_root
  state=$(node_state) || refuse "the engine does not answer; start the engine first"
  [ "$state" = inactive ] || return 0
  mkdir -p "$STATE"
  note_networks
  echo "${OWNER-}" >"$STATE/owner"
  place_gwbridge
  restart_if_gossip_is_stuck
  if (join); then return; fi
  # After a timeout the engine goes on trying, and the next run would take the engine for a member.
  is_out || leave
  exit 1
}

# The node belongs to the step of node.sh.
down() { :; }
