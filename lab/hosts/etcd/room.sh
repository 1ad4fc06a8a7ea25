# shellcheck shell=sh
# Diagnoses and fixes problems that stop the etcd member on this host from writing. Functions:
#   room      Prints the facts listed below and changes nothing.
#   compact   Drops old revisions of v3 keys in the whole cluster.
#   defrag    Returns the space of dropped revisions to the disk, on this member only. The member
#             does not respond during defragmentation.
#   disarm    Clears the cluster's NOSPACE alarm.
# Facts that `room` prints:
#   folder      the member's state directory
#   free        the free bytes on the file system that holds the member's data
#   data        the condition of the member's data (etcd-cluster/data.sh)
#   complaint   etcd's log message about its data, only if the member does not respond
#   database    the size of the member's database, in bytes
#   quota       the size limit of the database, in bytes
#   alarms      the active alarms, if any; the whole line is omitted if alarms cannot be read
#   hash        one line per member with the hash of the v3 keys, all at the same revision
# Variables:
#   NAME  the name of the etcd member on this host
#   URLS  the client URLs of the cluster's members, separated by commas (only for `room`)
# shellcheck source=lab/hosts/etcd/client.sh
. ./client.sh

# status FIELD: prints the field Revision or DBSize of the member's status. Uses etcdctl instead of
# HTTP, because the URL paths of the v3 API changed in etcd 3.3 and again in 3.4.
status() { PATIENCE=3 ctl "$OWN_MEMBER" endpoint status -w fields 2>/dev/null | sed -n "s/^\"$1\" : //p"; }

room() {
  echo "folder $STATE"
  echo "free $(free_bytes)"
  echo "data $(print_data_condition)"
  read_api_variable "$(program_folder)/etcdctl"
  size=$(status DBSize)
  if [ -z "$size" ]; then
    echo "complaint $(complaint)"
    return
  fi
  echo "database $size"
  if alarm_list=$(PATIENCE=3 ctl "$OWN_MEMBER" alarm list 2>/dev/null); then
    echo "alarms $(list_alarm_names "$alarm_list" | paste -sd ' ' -)"
  fi
  echo "quota $(api "$OWN_MEMBER/metrics" | sed -n 's/^etcd_server_quota_backend_bytes //p')"
  PATIENCE=2 ctl "${URLS:?}" endpoint hashkv --rev "$(status Revision)" 2>/dev/null | sed 's/^/hash /' || true
}

compact() { ctl "$OWN_MEMBER" compact --physical "$(status Revision)" >/dev/null 2>&1 || true; }
defrag() { PATIENCE=60 ctl "$OWN_MEMBER" defrag >/dev/null; }
disarm() { ctl "$OWN_MEMBER" alarm disarm >/dev/null; }
