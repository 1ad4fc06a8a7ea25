# shellcheck source-path=components/etcd/scripts
# The cluster lock, which is stored in etcd itself and lets only one member change a running cluster
# at a time. The functions reach the cluster at cluster_urls (cluster.sh).
. ./cluster.sh

# Two etcd keys (v3 API): LOCK_KEY names the member that holds the lock, and FAILURE_KEY names the
# last member whose change failed.
LOCK_KEY=dockernet/turn
FAILURE_KEY=dockernet/failed
# The lock expires after TURN_SEC seconds unless it is renewed. A member waits at most WAIT_SEC
# seconds for the lock.
TURN_SEC=$((60 + 6 * EXTRA_SEC))
WAIT_SEC=$((4 * TURN_SEC))
# The exit code of a change that should be tried again (EX_TEMPFAIL in sysexits.h).
TRY_AGAIN=75

# with_cluster_lock COMMAND...: runs COMMAND while holding the cluster lock. If COMMAND fails, this
# script exits, and the members that are waiting for the lock give up without changing anything. The
# exit code TRY_AGAIN is not a failure: the caller finds it in step_exit_code, and retries.
with_cluster_lock() {
  take_cluster_lock
  try_step "$@"
  case $step_exit_code in
  0 | "$TRY_AGAIN") release_cluster_lock ;;
  *)
    record_failed_change
    release_cluster_lock
    exit "$step_exit_code"
    ;;
  esac
}

take_cluster_lock() {
  local deadline
  [ -n "${baseline_revision-}" ] || read_cluster_baseline
  if [ -n "$baseline_alarms" ]; then
    await_earlier_restarts
    return
  fi
  retry_until_answer read_lock_lease
  deadline=$(print_deadline "$WAIT_SEC")
  until try_to_claim_lock; do
    if is_past "$deadline"; then
      refuse "the change of ${lock_holder:-another member} has not ended for $WAIT_SEC s"
    fi
    sleep 0.5
    renew_cluster_lock
  done
  refuse_after_failed_change
}

# Sets three variables before this member waits for the cluster lock:
#   baseline_revision  etcd's revision, which later tells whether the change of another member
#                      failed during the wait. If the revision cannot be read, any recorded failure
#                      counts as part of this run, and so stops this member's change too
#   baseline_alarms    the active alarms
#   baseline_starts    during an alarm, the result of list_earlier_starts
read_cluster_baseline() {
  baseline_revision=$(print_revision Revision) || baseline_revision=
  baseline_alarms=$(list_alarms "$cluster_urls") || baseline_revision=
  [ -n "$baseline_alarms" ] || return 0
  baseline_starts=$(list_earlier_starts) || baseline_revision=
}

# print_revision FIELD: prints etcd's current revision (FIELD is Revision), or the revision at which
# a failed change was last recorded (FIELD is ModRevision). Fails if the cluster does not respond.
print_revision() {
  local fields
  fields=$(run_etcdctl "$cluster_urls" 3 get -w fields "$FAILURE_KEY") || return
  print_field "$fields" "$1"
}

# Prints the client URL and process start time of each member that precedes this member in the
# sorted member list. A changed start time later shows that the member has restarted.
list_earlier_starts() {
  local rows urls url
  rows=$(list_member_rows_with_retries "$cluster_urls") || return
  rows=$(echo "$rows" | sort) || return
  urls=$(echo "$rows" | awk -F ', ' -v own="${own_client_url:?}" '
    { client_url[NR] = $5 }
    client_url[NR] == own { own_row = NR }
    END { for (row = 1; row < own_row; row++) print client_url[row] }') || return
  for url in $urls; do
    echo "$url $(print_start_time "$url")"
  done
}

# print_start_time URL: prints nothing if the member does not respond, as during its restart.
print_start_time() {
  run_curl 3 -f "$1/metrics" 2>/dev/null | sed -n 's/^process_start_time_seconds //p'
}

# Keeps members from restarting together during an etcd alarm, when the cluster lock is unusable
# because no member can write its key. Waits until each member that precedes this member in the
# member list has restarted. Waits at most TURN_SEC seconds per member, because a member without
# changes never restarts.
await_earlier_restarts() {
  local deadline url old_start_time start_time
  [ -n "${baseline_starts-}" ] || return 0
  deadline=$(print_deadline 0)
  echo "$baseline_starts" | while read -r url old_start_time; do
    deadline=$((deadline + TURN_SEC))
    until is_past "$deadline"; do
      start_time=$(print_start_time "$url")
      [ "$start_time" = "$old_start_time" ] || break
      sleep 1
    done
  done
}

# retry_until_answer COMMAND: retries COMMAND for up to TURN_SEC seconds. A two-member cluster has
# no quorum while the member that holds the lock restarts.
retry_until_answer() {
  local deadline
  deadline=$(print_deadline "$TURN_SEC")
  until "$1"; do
    if is_past "$deadline"; then refuse "its cluster has stopped answering"; fi
    sleep 0.5
    renew_cluster_lock
  done
}

# Sets lock_lease to the id of a new lease, which makes the lock expire.
read_lock_lease() { lock_lease=$(grant_lease "$TURN_SEC"); }

# grant_lease SEC: prints the id of a new lease, or fails.
grant_lease() {
  local output lease
  output=$(run_etcdctl "$cluster_urls" 3 lease grant "$1") || return
  lease=$(echo "$output" | sed -n 's/^lease \([0-9a-f]*\) granted.*/\1/p') || return
  [ -n "$lease" ] || return 1
  echo "$lease"
}

# Fails if the lock is taken, and then sets lock_holder to the name of the member that holds it.
try_to_claim_lock() {
  local result
  result=$(print_lock_transaction | run_etcdctl_on_input "$cluster_urls" 3 txn 2>/dev/null) || :
  case $result in SUCCESS*) return 0 ;; esac
  lock_holder=$(print_key "$cluster_urls" "$LOCK_KEY") || lock_holder=
  [ "$lock_holder" = "$NAME" ] || return 1
  # An earlier run of this script was killed while holding the lock, so take the lock over.
  run_etcdctl "$cluster_urls" 3 put "$LOCK_KEY" "$NAME" --lease "$lock_lease" >/dev/null
}

# Prints the input of `etcdctl txn` that writes the lock's key unless the key exists.
print_lock_transaction() {
  printf 'create("%s") = "0"\n\n' "$LOCK_KEY"
  printf 'put %s %s --lease=%s\n\n\n' "$LOCK_KEY" "$NAME" "$lock_lease"
}

refuse_after_failed_change() {
  local failed_member
  retry_until_answer read_failure_revision
  [ "${failure_revision:-0}" -gt "${baseline_revision:-0}" ] || return 0
  release_cluster_lock
  failed_member=$(print_key "$cluster_urls" "$FAILURE_KEY") || failed_member="another member"
  refuse "this member was left unchanged, because the update of $failed_member failed; correct that failure, then run the same command again"
}

# Sets failure_revision, to nothing if no failed change is recorded.
read_failure_revision() { failure_revision=$(print_revision ModRevision); }

# The failed change may have cost the cluster its quorum, so the record may fail too.
record_failed_change() {
  local lease
  lease=$(grant_lease "$WAIT_SEC") || lease=0
  run_etcdctl "$cluster_urls" 3 put "$FAILURE_KEY" "$NAME" --lease "$lease" >/dev/null || :
}

renew_cluster_lock() {
  [ -n "${lock_lease-}" ] || return 0
  run_etcdctl "$cluster_urls" 3 lease keep-alive --once "$lock_lease" >/dev/null || :
}

# A lock that cannot be released expires.
release_cluster_lock() {
  [ -n "${lock_lease-}" ] || return 0
  run_etcdctl "$cluster_urls" 3 lease revoke "$lock_lease" >/dev/null || :
}
