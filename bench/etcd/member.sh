# Adds a member to an etcd cluster with plain commands, as the baseline that `npm run bench -- etcd`
# compares Pulumi with.
#
# Functions:
#   add      runs on the first host: registers the new member and prints the --initial-cluster list
#   start    runs on the new member's host: starts etcd with the member list in INITIAL
#   healthy  runs on the new member's host: waits until the member has a quorum and can write
#   remove   runs on the first host: removes the new member from the cluster
#   stop     runs on the new member's host: stops etcd and deletes the member's data
#
# Variables:
#   NAME     the new member's name
#   ADDRESS  the new member's IP address
#   FIRST    the IP address of the first host, which already runs a member
#   INITIAL  the member list that `add` printed
set -eu

data=/var/lib/bench-etcd
ctl() {
  address=$1
  shift
  etcdctl --endpoints "http://$address:2379" --dial-timeout 1s "$@" </dev/null
}

# insist COMMAND...: retries the command up to 300 times, because etcd refuses a membership change
# until its members have been connected for 5 seconds.
insist() {
  for _ in $(seq 300); do
    if said=$("$@" 2>&1); then return; fi
    sleep 0.1
  done
  echo "$said" >&2
  return 1
}

add() {
  insist ctl "${FIRST:?}" member add "${NAME:?}" --peer-urls "http://${ADDRESS:?}:2380"
  echo "$said" | sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/\1/p'
}

start() {
  mkdir -p "$data"
  setsid nohup etcd --name "${NAME:?}" --initial-advertise-peer-urls "http://${ADDRESS:?}:2380" \
    --listen-peer-urls "http://$ADDRESS:2380" --listen-client-urls "http://$ADDRESS:2379,http://127.0.0.1:2379" \
    --advertise-client-urls "http://$ADDRESS:2379" --initial-cluster "${INITIAL:?}" --initial-cluster-state existing \
    --data-dir "$data/data" --enable-v2 </dev/null >"$data/log" 2>&1 &
  echo $! >"$data/pid"
}

healthy() {
  for _ in $(seq 600); do
    if ctl "${ADDRESS:?}" endpoint health >/dev/null 2>&1; then return; fi
    sleep 0.1
  done
  tail -n 3 "$data/log" >&2
  return 1
}

remove() {
  id=$(ctl "${FIRST:?}" member list | sed -n "s/^\([0-9a-f]*\), [a-z]*, ${NAME:?}, .*/\1/p")
  insist ctl "$FIRST" member remove "$id"
}

stop() {
  pid=$(cat "$data/pid")
  kill "$pid" 2>/dev/null || :
  timeout 10 tail --pid="$pid" -f /dev/null
  rm -rf "$data"
}
