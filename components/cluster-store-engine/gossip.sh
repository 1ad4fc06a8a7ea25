# shellcheck shell=sh
# The other engines that this host's Docker engine has met. Engines with a cluster store tell each
# other by gossip (serf) on which host a container of an overlay network is. An engine joins one
# other engine when it starts, any of those in the store, and none later (nodeJoin in
# https://github.com/moby/libnetwork/blob/master/drivers/overlay/overlay.go). So engines that start
# together can form two groups, whose containers do not reach each other.

# shellcheck source=components/cluster-store-engine/journal.sh
. ./journal.sh

# Whether the others may know this host's name at another address. The engine then leaves the gossip
# until its next start. A log that cannot be read does not rule that out.
may_name_be_taken() {
  case $(said_since_start) in '' | *'serf: Node name conflicts'*) ;; *) return 1 ;; esac
}

# met: prints the addresses of the engines that this one has met, its own included, a line each;
# nothing if its log does not reach back to its start. Those that stopped are left out.
met() {
  said_since_start |
    sed -n 's/.*serf: EventMember\(Join\|Leave\|Failed\|Reap\): [^ ]* \([0-9.]*\).*/\1 \2/p' |
    awk '{ if ($1 == "Join") met[$2] = 1; else delete met[$2] } END { for (each in met) print each }' | sort
}

# await_gossip: waits until this engine's gossip listens. That starts when the engine sees itself in
# the store. It lists the store and then watches it, so it can miss its own entry, until the next
# heartbeat of any engine, up to 20 s later.
await_gossip() {
  for _ in $(seq 120); do
    sockets=$(ss -H -ltn 'sport = :7946') || return
    if [ -n "$sockets" ]; then return; fi
    sleep 0.5
  done
  echo "Docker does not listen for the other engines on port 7946 after 60 s" >&2
  return 1
}
