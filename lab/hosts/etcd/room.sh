# shellcheck source-path=lab/hosts/etcd
# Diagnoses and fixes problems that stop the etcd member on this host from writing. Functions:
#   room      Prints the facts listed below and changes nothing.
#   compact   Drops old revisions of v3 keys in the whole cluster.
#   defrag    Returns the space of dropped revisions to the disk, on this member only. The member
#             does not respond during defragmentation.
#   disarm    Clears the cluster's NOSPACE alarm.
# Facts that `room` prints:
#   folder  the member's state directory
#   data    the condition of the member's data (etcd/scripts/data.sh)
#   and the lines of a verdict (etcd/scripts/health.sh), on this member's storage and on its cluster
# Variables:
#   NAME   the name of the etcd member on this host
#   PEERS  one "NAME CLIENT_URL" line for each member of the cluster (only for `room`)
. ./client.sh
. ../../../components/etcd/scripts/health.sh

# Prints nothing if the member does not respond.
revision() { print_field "$(PATIENCE=3 ctl "$OWN_MEMBER" endpoint status -w fields 2>/dev/null)" Revision; }

room() {
  echo "folder $STATE"
  echo "data $(print_data_condition)"
  read_etcdctl_api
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

compact() { ctl "$OWN_MEMBER" compact --physical "$(revision)" >/dev/null 2>&1 || true; }
defrag() { PATIENCE=60 ctl "$OWN_MEMBER" defrag >/dev/null; }
disarm() { ctl "$OWN_MEMBER" alarm disarm >/dev/null; }
