# shellcheck shell=sh
# Finds out which other engines this host's Docker engine gossips with. Engines with a cluster store
# use gossip (serf) to tell each other which host runs each container of an overlay network. At
# startup an engine joins one arbitrary engine listed in the store, and never joins another
# (nodeJoin in https://github.com/moby/libnetwork/blob/master/drivers/overlay/overlay.go). So
# engines that start together can split into two groups, whose containers cannot reach each other.

# shellcheck source=components/host-script/journal.sh
. ./journal.sh

is_gossiping() { ss -H -lntp 'sport = :7946' | grep -q '"dockerd"'; }

# Succeeds if the other engines may still know this host's name under a different address: Docker's
# log reports a name conflict, or the log cannot be read. After a name conflict, the engine stops
# gossiping until its next start.
may_name_be_taken() {
  case $(said_since_start) in '' | *'serf: Node name conflicts'*) ;; *) return 1 ;; esac
}

# met: prints the addresses of the live engines in this engine's gossip group, one per line,
# including this engine's address. Prints nothing if Docker's log does not reach back to the
# engine's start.
met() {
  said_since_start |
    sed -n 's/.*serf: EventMember\(Join\|Leave\|Failed\|Reap\): [^ ]* \([0-9.]*\).*/\1 \2/p' |
    awk '{ if ($1 == "Join") met[$2] = 1; else delete met[$2] } END { for (each in met) print each }' | sort
}

# await_gossip: waits until the engine listens on the gossip port, which happens once the engine
# sees its own registration in etcd. The engine first lists the registrations and then watches them,
# so it can miss its own registration until the next heartbeat of any engine, up to 20 s later.
await_gossip() {
  for _ in $(seq 120); do
    sockets=$(ss -H -ltn 'sport = :7946') || return
    if [ -n "$sockets" ]; then return; fi
    sleep 0.5
  done
  echo "Docker does not listen for the other engines on port 7946 after 60 s" >&2
  return 1
}
