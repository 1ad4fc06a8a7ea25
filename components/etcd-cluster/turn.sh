# shellcheck shell=sh
# A lock, stored in etcd itself, that lets only one member change a running cluster at a time.
# Include this file after prelude.sh and cluster.sh; it uses the variable CLUSTER of cluster.sh.

# Two etcd keys (v3 API): TURN names the member that holds the lock, and FAILED names the last
# member whose change failed.
TURN=dockernet/turn
FAILED=dockernet/failed
# The lock expires after TURN_SEC seconds unless it is renewed. A member waits at most WAIT_SEC
# seconds for the lock.
TURN_SEC=60
WAIT_SEC=240

# revision FIELD: prints etcd's current revision (FIELD is Revision), or the revision at which a
# failed update of a member was last recorded (FIELD is ModRevision). Fails if the cluster does not
# respond.
revision() {
  fields=$(ctl "$CLUSTER" 3 get -w fields "$FAILED") || return
  printf '%s\n' "$fields" | sed -n "s/^\"$1\" : //p"
}

# begin_change: notes etcd's current revision and alarms before this member waits for the cluster
# lock, so that take_turn can tell whether the update of another member failed during the wait.
begin_change() {
  # If etcd's revision cannot be read, any recorded failure of a member's update counts as part of
  # this run. To be safe, such a failure then stops this member's update too.
  since=$(revision Revision) || since=
  alarm=$(alarms "$CLUSTER") || since=
  [ -z "$alarm" ] || starts=$(starts_before)
}

# starts_before: prints the client URL and process start time of each etcd member that precedes this
# member in the sorted member list. A changed start time later shows that the member has restarted.
starts_before() {
  rows "$CLUSTER" | sort |
    awk -F ', ' -v own="$OWN" '{ url[NR] = $5 } $5 == own { last = NR } END { for (each = 1; each < last; each++) print url[each] }' |
    while read -r url; do echo "$url $(start_of "$url")"; done
}

start_of() { http 3 -f "$1/metrics" 2>/dev/null | sed -n 's/^process_start_time_seconds //p'; }

# Keeps members from restarting together during an etcd alarm, when the cluster lock is unusable
# because no member can write its key. Waits until each member that precedes this member in the
# member list has restarted. Waits at most TURN_SEC seconds per member, because a member without
# changes never restarts.
await_others() {
  end=$(date +%s)
  echo "${starts-}" | while read -r url start; do
    end=$((end + TURN_SEC))
    while [ -n "$url" ] && [ "$(start_of "$url")" = "$start" ] && [ "$(date +%s)" -lt "$end" ]; do sleep 1; done
  done
}

grant_lease() {
  lease=$(ctl "$CLUSTER" 3 lease grant "$TURN_SEC" | sed -n 's/^lease \([0-9a-f]*\) granted.*/\1/p')
  [ -n "$lease" ]
}

claim() {
  ctl_txn=$(printf 'create("%s") = "0"\n\nput %s %s --lease=%s\n\n\n' "$TURN" "$TURN" "$NAME" "$lease" |
    ask 5 "$(etcdctl_path)" 3 "$CLUSTER" --command-timeout 3s txn 2>/dev/null)
  case $ctl_txn in SUCCESS*) return ;; esac
  holder=$(ctl "$CLUSTER" 3 get --print-value-only "$TURN")
  # If the cluster lock's key already holds this member's name, an earlier run of this script was
  # killed while holding the lock, so take the lock over.
  [ "$holder" = "$NAME" ] && ctl "$CLUSTER" 3 put "$TURN" "$NAME" --lease "$lease" >/dev/null
}

renew() { [ -z "${lease-}" ] || ctl "$CLUSTER" 3 lease keep-alive --once "$lease" >/dev/null || :; }

read_failure() { failed=$(revision ModRevision); }

# with_quorum COMMAND: retries COMMAND for up to TURN_SEC seconds. A two-member cluster has no
# quorum while the member that holds the lock restarts.
with_quorum() {
  end=$(($(date +%s) + TURN_SEC))
  until "$1"; do
    [ "$(date +%s)" -lt "$end" ] || refuse "its cluster has stopped answering"
    sleep 0.5
    renew
  done
}

take_turn() {
  [ -n "${since-}" ] || begin_change
  if [ -n "$alarm" ]; then
    await_others
    return
  fi
  with_quorum grant_lease
  end=$(($(date +%s) + WAIT_SEC))
  until claim; do
    [ "$(date +%s)" -lt "$end" ] || refuse "the change of ${holder:-another member} has not ended for $WAIT_SEC s"
    sleep 0.5
    renew
  done
  with_quorum read_failure
  if [ "${failed:-0}" -gt "${since:-0}" ]; then
    end_turn
    refuse "this member was left unchanged, because the update of $(ctl "$CLUSTER" 3 get --print-value-only "$FAILED") failed; correct that failure, then run the same command again"
  fi
}

end_turn() { [ -z "${lease-}" ] || ctl "$CLUSTER" 3 lease revoke "$lease" >/dev/null || :; }

# in_turn COMMAND...: runs COMMAND while holding the cluster lock. If COMMAND fails, this script
# exits, and the members that are waiting for the lock give up without changing anything. Exit code
# 75 (EX_TEMPFAIL in sysexits.h) is not a failure: it sets `again` to yes, so that the caller
# retries.
in_turn() {
  take_turn
  set +e
  (
    set -e
    "$@"
  )
  code=$?
  set -e
  again=no
  case $code in
  0) ;;
  75) again=yes ;;
  *)
    mark_lease=$(ctl "$CLUSTER" 3 lease grant "$WAIT_SEC" | sed -n 's/^lease \([0-9a-f]*\) granted.*/\1/p')
    ctl "$CLUSTER" 3 put "$FAILED" "$NAME" --lease "${mark_lease:-0}" >/dev/null || :
    ;;
  esac
  end_turn
  [ "$code" -eq 0 ] || [ "$again" = yes ] || exit "$code"
}
