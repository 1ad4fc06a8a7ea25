# shellcheck source-path=components/swarm/cluster
# Lets the engine of a swarm's first manager join through another manager. node.sh then finds the
# engine in the swarm, and creates no swarm. An engine that is in a swarm stays as it is.
# `lab recover` calls the function rejoin_swarm.
#
# Variables:
#   JOIN    the address of the other manager
#   TOKEN   the join token for managers
#   ADDRESS, DATA_ADDRESS, OWNER, STACK, PEERS  as in node.sh
. ./membership.sh

check() {
  as_root
  [ "${VERB-}" != update ] || return 0
  check_engine
  check_address
}

up() {
  # A later update, as for a new SSH key, would find JOIN and TOKEN outdated.
  if [ "${VERB:?}" != update ]; then rejoin_swarm; fi
}

# The node belongs to the step of node.sh.
down() { :; }

rejoin_swarm() {
  as_root
  read_swarm_state || refuse "the engine does not answer; start the engine first"
  [ "$swarm_state" = inactive ] || return 0
  with_stacks_lock mark_node_as_ours
  create_gwbridge_clear_of_peers # Keeps Docker's bridge for the swarm from hiding the PEERS.
  restart_if_gossip_is_stuck "$swarm_state"
  # A failed join prints its error, and exits only the subshell.
  if (join_swarm); then return; fi
  # After a timeout the engine goes on trying, and the next run would take the engine for a member.
  has_left_swarm || leave_swarm
  exit 1
}
