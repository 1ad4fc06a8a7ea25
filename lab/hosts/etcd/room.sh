# shellcheck source-path=lab/hosts/etcd
# Diagnoses and fixes problems that stop the etcd member on this host from writing. Functions:
#   room      Prints the facts listed below and changes nothing.
#   size      Prints the fact `bytes`, with the size of the member's database.
#   shrink    Drops old revisions of v3 keys in the whole cluster, and returns their space to the
#             disk on this member, which does not respond meanwhile.
#   disarm    Ends the cluster's alarm ALARM.
# Facts that `room` prints:
#   folder  the member's state directory
#   data    the condition of the member's data (etcd/scripts/data.sh)
#   and the lines of a verdict (etcd/scripts/health.sh), on this member's storage and on its cluster
# Variables:
#   NAME   the name of the etcd member on this host
#   PEERS  one "NAME CLIENT_URL" line for each member of the cluster (only for `room`)
. ./client.sh
. ../../../components/etcd/scripts/health.sh
. ../../../components/etcd/scripts/restoring.sh

# Prints nothing if the member does not respond.
revision() { print_status_field "$OWN_MEMBER" Revision 2>/dev/null || :; }

room() {
  echo "folder $STATE"
  echo "data $(print_data_condition)"
  read_etcdctl_api
  restore_problem=$(print_restore_problem) || echo "unknown the lock of a restore cannot be read"
  [ -z "$restore_problem" ] || echo "problem etcd-restoring $restore_problem"
  shortage=$(print_disk_shortage) || echo "unknown the free disk space cannot be read"
  [ -z "$shortage" ] || echo "problem etcd-free $shortage"
  [ -n "$(revision)" ] || judge_silent_member
  print_verdict || echo "unknown a command has failed"
}

judge_silent_member() {
  complaint=$(print_recent_complaint) || return 0
  if [ -n "$complaint" ]; then
    echo "problem etcd-replace $(print_unusable_data "$complaint")"
  elif contains "$(print_recent_log)" "cluster ID mismatch"; then
    echo "problem etcd-split this member and a peer have the data of separate clusters"
  fi
}

size() { echo "bytes $(print_database_bytes)"; }

# Every member compacts for itself, and --physical waits only for the member that is asked.
shrink() {
  local current output
  current=$(revision)
  [ -n "$current" ] || refuse "it does not answer; pulumi up starts it, or says why it cannot"
  output=$(PATIENCE=$LONG_SEC ctl "$OWN_MEMBER" compact --physical "$current" 2>&1) ||
    contains "$output" "has been compacted" || refuse "etcdctl compact failed: $(print_etcdctl_reason "$output")"
  output=$(PATIENCE=$LONG_SEC ctl "$OWN_MEMBER" defrag 2>&1) || refuse "etcdctl defrag failed: $(echo "$output" | tail -n 1)"
  await_own
}

# etcdctl ends all alarms at once, and CORRUPT keeps clients from data that may be wrong.
disarm() {
  local alarms
  alarms=$(list_alarms "$OWN_MEMBER") || refuse "it does not list its alarms"
  if [ "${ALARM:?}" != CORRUPT ] && has_line "$alarms" CORRUPT; then refuse "the alarm CORRUPT must be ended first"; fi
  ctl "$OWN_MEMBER" alarm disarm >/dev/null
}
