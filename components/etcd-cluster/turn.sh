# shellcheck shell=sh
# Whose turn it is to change a running etcd cluster. A script includes this file after prelude.sh
# and cluster.sh, whose variable CLUSTER it uses.

# The keys of the member that is being changed, and of the last one whose change failed, in the
# cluster itself (API v3).
TURN=dockernet/turn
FAILED=dockernet/failed
# A turn that is not renewed ends after this time, in seconds, and a member waits at most this long
# for its turn.
TURN_SEC=60
WAIT_SEC=240

# revision FIELD: of the whole store (Revision), or of the last failed change (ModRevision).
# Fails if the cluster does not answer.
revision() {
  fields=$(ctl "$CLUSTER" 3 get -w fields "$FAILED") || return
  printf '%s\n' "$fields" | sed -n "s/^\"$1\" : //p"
}

# begin_change: notes what a turn is compared with later.
begin_change() {
  # If this is unknown, every failure on record counts as recent, and the member is left unchanged.
  since=$(revision Revision) || since=
  alarm=$(alarms "$CLUSTER") || since=
  [ -z "$alarm" ] || starts=$(starts_before)
}

# starts_before: the members before this one in the list, each with the time of its start
starts_before() {
  rows "$CLUSTER" | sort |
    awk -F ', ' -v own="$OWN" '{ url[NR] = $5 } $5 == own { last = NR } END { for (each = 1; each < last; each++) print url[each] }' |
    while read -r url; do echo "$url $(start_of "$url")"; done
}

start_of() { http 3 -f "$1/metrics" 2>/dev/null | sed -n 's/^process_start_time_seconds //p'; }

# In an alarm no member can write that it has the turn. So they go in the order of the list: this
# one after each before it has started again, or did not for TURN_SEC, since it may have no change.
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
  # A turn of this member is left from a run that was killed.
  [ "$holder" = "$NAME" ] && ctl "$CLUSTER" 3 put "$TURN" "$NAME" --lease "$lease" >/dev/null
}

renew() { [ -z "${lease-}" ] || ctl "$CLUSTER" 3 lease keep-alive --once "$lease" >/dev/null || :; }

read_failure() { failed=$(revision ModRevision); }

# with_quorum COMMAND: repeats it until it succeeds. A cluster of two has no quorum while the member
# that has the turn restarts.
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
    refuse "unchanged, since the change of $(ctl "$CLUSTER" 3 get --print-value-only "$FAILED") failed; correct that, then run the same command again"
  fi
}

end_turn() { [ -z "${lease-}" ] || ctl "$CLUSTER" 3 lease revoke "$lease" >/dev/null || :; }

# in_turn COMMAND...: runs it while no other member changes the cluster. If it fails, this script
# ends, and those that wait for their turn are left unchanged. The exit code 75 is not a failure: it
# sets again to yes (EX_TEMPFAIL of sysexits.h).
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
