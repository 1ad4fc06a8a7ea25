# shellcheck source-path=components/swarm/cluster
# Restarts an engine whose gossip is stuck in a former swarm. A leaving engine before Docker 28.3
# waits one second to tell its peers. If that fails, as when the last peer leaves at the same time,
# the engine keeps port 7946 until the engine restarts (clusterLeave in libnetwork's networkdb).
# Such an engine joins the next swarm without an error, but its containers never reach other hosts.
# The including script must include prelude.sh.
. ./restart.sh
. ../../host/library/gossip.sh
. ./await.sh

# An engine that has just left its swarm may need 6 s to end its gossip.
GOSSIP_END_SEC=10

# restart_if_gossip_is_stuck SWARM_STATE
restart_if_gossip_is_stuck() {
  has_stuck_gossip "$1" || return 0
  restart_with_containers "the engine has kept port 7946 from a former swarm (a bug before Docker 28.3)"
}

# has_stuck_gossip SWARM_STATE: succeeds only on evidence, so an unreadable log or a missing `ss`
# restarts no engine. Every swarm member listens on the port, so only the log reveals a stuck
# member.
has_stuck_gossip() {
  local engine_log
  engine_log=$(print_engine_log) || :
  if contains "$engine_log" 'Could not close DB: timeout waiting for leave broadcast'; then
    return 0
  fi
  [ "$1" = inactive ] || return 1
  ! await "$GOSSIP_END_SEC" has_ended_gossip
}

has_ended_gossip() { ! is_gossiping; }
