# shellcheck source-path=components/host/library
# Finds out which other engines this host's Docker engine gossips with. Engines with a cluster store
# use gossip (serf) to tell each other which host runs each container of an overlay network. At
# startup an engine joins one arbitrary engine listed in the store, and never joins another
# (nodeJoin in https://github.com/moby/libnetwork/blob/master/drivers/overlay/overlay.go). So
# engines that start together can split into two groups, whose containers cannot reach each other.

. ./journal.sh
. ./text.sh

GOSSIP_PORT=7946

# Succeeds if dockerd listens on the gossip port. False on a host without ss, and exits the script
# if ss fails.
is_gossiping() {
  local sockets
  command -v ss >/dev/null || return 1
  sockets=$(ss -H -lntp "sport = :$GOSSIP_PORT") || exit
  contains "$sockets" '"dockerd"'
}

# Succeeds if the other engines may still know this host's name under a different address: Docker's
# log reports a name conflict, or the log cannot be read. After a name conflict, the engine stops
# gossiping until its next start.
may_name_be_taken() {
  local engine_log
  engine_log=$(print_engine_log) || return 0
  [ -z "$engine_log" ] || contains "$engine_log" 'serf: Node name conflicts'
}

# Prints the addresses of the live engines in this engine's gossip group, one per line, including
# this engine's address. Prints nothing if Docker's log does not reach back to the engine's start.
list_gossip_peers() {
  local event='serf: EventMember\(Join\|Leave\|Failed\|Reap\): [^ ]* \([0-9.]*\)'
  local engine_log events peers
  engine_log=$(print_engine_log) || return
  events=$(echo "$engine_log" | sed -n "s/.*$event.*/\\1 \\2/p") || return
  peers=$(echo "$events" | awk '
    $1 == "Join" { is_live[$2] = 1; next }
    { delete is_live[$2] }
    END { for (address in is_live) print address }') || return
  [ -z "$peers" ] || echo "$peers" | sort
}

# Waits until the engine listens on the gossip port, which happens once the engine sees its own
# registration in etcd. The engine first lists the registrations and then watches them, so it can
# miss its own registration until the next heartbeat of any engine, up to 20 s later.
await_gossip() {
  local sockets attempts=0
  while [ "$attempts" -lt 120 ]; do
    sockets=$(ss -H -ltn "sport = :$GOSSIP_PORT") || return
    if [ -n "$sockets" ]; then return; fi
    attempts=$((attempts + 1))
    sleep 0.5
  done
  echo "Docker does not listen for the other engines on port $GOSSIP_PORT after 60 s" >&2
  return 1
}
