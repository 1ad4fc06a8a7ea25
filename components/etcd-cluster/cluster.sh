# shellcheck shell=sh
# Functions that query an etcd cluster or remove a member. Include this file after common.sh, and
# also include http.sh.
#
# Variables:
#   NAME   name of this host's member
#   PEERS  one "NAME CLIENT_URL PEER_URL" line for each current or former member
#   TOKEN  the cluster's token

# The etcd key (v3 API) under which the cluster stores its own token, so that scripts can tell this
# cluster from others.
MARK=dockernet/token

# shellcheck disable=SC2153 # a variable of common.sh
etcdctl_path() { echo "$(tail -n 1 "$STATE/program")/etcdctl"; }

# ctl URLS SEC ARGUMENT...: runs etcdctl with the v3 API against URLS, with a timeout of SEC
# seconds.
ctl() {
  urls=$1 sec=$2
  shift 2
  ask "$((sec + 2))" "$(etcdctl_path)" 3 "$urls" --dial-timeout 1s --command-timeout "${sec}s" "$@" </dev/null 2>&1
}

# continuing MEMBER: prints advice on recovering the cluster from MEMBER after the quorum is
# permanently lost. Only a lab sets LAB_RECOVER, to its command.
continuing() {
  how="give EtcdCluster continueFrom: \"$1\""
  [ -z "${LAB_RECOVER-}" ] || how="$LAB_RECOVER --from $1"
  echo "if hosts have lost their data for good, continue from one that has it: $how"
}

# reason OUTPUT: prints the error message in etcdctl's OUTPUT, without etcdctl's log lines.
reason() { printf '%s\n' "$1" | sed -n 's/^Error: *//p' | tail -n 1 | grep . || echo "no answer"; }

# listening URLS SEC: prints the client URLs that accept TCP connections, separated by commas, or
# all URLS if curl is missing. Filtering saves time: etcdctl waits for an unreachable URL until its
# timeout, and backs off for a second after each refused connection
# (https://github.com/grpc/grpc/blob/master/doc/connection-backoff.md).
listening() {
  if ! command -v curl >/dev/null; then
    echo "$1"
    return
  fi
  for url in $(echo "$1" | tr , ' '); do
    # curl's time_connect is nonzero if the TCP connection succeeded, even if no response followed.
    case $(http "$2" -k -o /dev/null -w '%{time_connect}' "$url/version" 2>/dev/null) in *[1-9]*) echo "$url" ;; esac &
  done | paste -sd , -
}

# healthy URLS SEC: prints the client URLs of the members that have a quorum, one per line. etcd's
# health check commits a proposal, so learners and members without a quorum fail the check.
healthy() {
  asked=$(listening "$1" "$2")
  [ -z "$asked" ] || ctl "$asked" "$2" endpoint health | quorate
}

# alarms URLS: prints the cluster's active alarms, and fails if the cluster does not respond. During
# an alarm the cluster still has a quorum, but rejects v3 writes.
alarms() { listed=$(ctl "$1" 3 alarm list) && printf '%s\n' "$listed" | alarm_names; }

client_urls() { printf '%s\n' "${PEERS:?}" | cut -d ' ' -f 2 | paste -sd , -; }

# rows URLS: prints one row of `etcdctl member list` per member: id, status, name, peer URLs, client
# URLs and the learner flag.
rows() { ctl "$1" 3 member list | grep -E '^[0-9a-f]+, (un)?started, ' || :; }

# sure_rows URLS: prints like rows, but fails unless the cluster lists its members within 3 attempts.
sure_rows() {
  for _ in 1 2 3; do
    if rows "$1" | grep .; then return; fi
    sleep 0.5
  done
  echo "etcd: the cluster did not list its members at $1" >&2
  return 1
}

# entry URLS PEER_URL: prints the member list's row for the member that has PEER_URL.
entry() { rows "$1" | grep -F ", $2, " || :; }
id_of() { printf '%s\n' "${1%%,*}"; }
column() { printf '%s\n' "$1" | awk -F ', *' -v column="$2" '{ print $column }'; }
voters() { rows "$1" | grep -Evc ', true$' || :; }

# place_member URL PEER_URL: registers PEER_URL as the peer URL of the member that responds at the
# client URL, if the cluster still has an old address for that member.
place_member() {
  place=$(column "$(ctl "$1" 3 endpoint status)" 2)
  [ "$(column "$(rows "$1" | grep "^$place, ")" 4)" = "$2" ] || said=$(ctl "$1" 5 member update "$place" --peer-urls "$2") ||
    { echo "etcd: the new address of a member could not be set ($2): $(reason "$said")" >&2 && return 1; }
}

# find_cluster SEC: sets CLUSTER to the client URLs of this cluster's members that have a quorum,
# and fails if there are none. The cluster is recognized by the token in its etcd key
# dockernet/token (MARK). quorum.sh writes that key only once all members are up, so until then a
# matching member name and peer URL are enough.
find_cluster() {
  CLUSTER=
  for url in $(healthy "$(client_urls)" "$1"); do
    mark=$(ctl "$url" 3 get --print-value-only "$MARK")
    if [ "$mark" = "${TOKEN:?}" ] || { [ -z "$mark" ] && rows "$url" | grep -Fq "$(printf '%s\n' "$PEERS" | sed 's/^\([^ ]*\) [^ ]* /, \1, /; s/$/, /')"; }; then
      CLUSTER=${CLUSTER:+$CLUSTER,}$url
    fi
  done
  [ -n "$CLUSTER" ]
}

# leads STATUS: succeeds if STATUS, a line of `etcdctl endpoint status`, is the leader's. Reads the
# first true or false in the line, because the column's position differs between etcd versions.
leads() { printf '%s\n' "$1" | grep -Eo '\b(true|false)\b' | head -n 1 | grep -qx true; }

# remove_member URLS ROW: removes the member in ROW from the cluster, and leaves etcd's response in
# `said` for error messages. If the member is the leader, leadership first moves to another member
# in URLS.
remove_member() {
  id=$(id_of "$2")
  for url in $(printf '%s\n' "$1,$(column "$2" 5)" | tr , ' '); do
    state=$(ctl "$url" 3 endpoint status) || continue
    if [ "$(column "$state" 2)" != "$id" ]; then heir=$(column "$state" 2); fi
    if [ "$(column "$state" 2)" = "$id" ] && leads "$state"; then leader=$url; fi
  done
  if [ -n "${leader:-}" ] && [ -n "${heir:-}" ]; then ctl "$leader" 5 move-leader "$heir" >/dev/null || :; fi
  leader='' heir=''
  # shellcheck disable=SC2034 # for the caller's message
  if said=$(ctl "$1" 5 member remove "$id"); then return; fi
  remaining=$(rows "$1")
  [ -n "$remaining" ] && ! printf '%s\n' "$remaining" | grep -q "^$id, "
}
