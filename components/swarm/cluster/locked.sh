# A manager with autolock has the swarm state `locked` after each start of its engine. The swarm's
# data is intact, so no advice for this state may be to leave the swarm.

refuse_locked() {
  refuse "this manager has restarted with autolock, and its swarm is locked; on this host, run: docker swarm unlock"
}

# A node cannot tell a locked manager from a manager that is off.
# shellcheck disable=SC2034 # used by the including script
REVIVE_MANAGERS="start the managers, and unlock those with autolock (docker swarm unlock)"
