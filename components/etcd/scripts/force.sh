# shellcheck source-path=components/etcd/scripts
# Turns the data of the stopped etcd member NAME into a cluster of that member alone
# (https://etcd.io/docs/v3.4/op-guide/recovery/). alone.sh includes this file.
. ./isolated.sh
. ./membership.sh

FORCE_LOG=$STATE/alone.log

force_new_cluster() (
  trap stop_isolated_etcd EXIT
  commit_whole_log
  remove_other_members
  rm -f "$FORCE_LOG"
)

# start_temporary_etcd FLAG...: leaves out the user's flags for logging, which could hide the log.
start_temporary_etcd() {
  local folder arguments
  folder=$(print_program_folder)
  arguments=$(print_etcd_arguments)
  arguments=$(echo "$arguments" | sed 's/ --[a-z-]*log[a-z-]*=[^ ]*//g')
  # shellcheck disable=SC2086 # one word a flag
  start_isolated_etcd "$FORCE_LOG" "$PEER_PORT" "$folder/etcd" $arguments "$@" || refuse_to_force
}

# await_temporary_etcd CONDITION...
await_temporary_etcd() {
  local deadline
  deadline=$(print_deadline "$HEALTH_SEC")
  until "$@"; do
    if is_past "$deadline" || ! is_isolated_etcd_running; then refuse_to_force; fi
    sleep 0.1
  done
}

refuse_to_force() {
  refuse "it failed to start as a single-member cluster (${backup_folder:?} has its data): $(tail -n 2 "$FORCE_LOG")"
}

# etcd saves that an entry is committed only along with the next entry. After a power cut, the last
# acknowledged write therefore looks uncommitted, and --force-new-cluster would drop that write. A
# newly elected leader commits its whole log, but this member cannot win an election. So this
# function tells the member what that leader would, and starts etcd again to read the result.
commit_whole_log() {
  local last_index=''
  for _ in 1 2 3 4; do
    start_temporary_etcd
    await_temporary_etcd read_raft_state
    last_index=${last_index:-$raft_last_index}
    if [ "$raft_commit" -ge "$last_index" ]; then
      stop_isolated_etcd
      return
    fi
    # The member raises its own term at each election that it calls.
    send_heartbeat "$((raft_term + 100))" "$last_index"
    await_temporary_etcd grep -q "became follower at term $((raft_term + 100))" "$FORCE_LOG"
    sleep "$((1 + EXTRA_SEC))" # etcd syncs the new term, and with it the commit index.
    stop_isolated_etcd
  done
  refuse_to_force
}

# Sets raft_term, raft_commit and raft_last_index from the line that raft logs at its start. Fails
# while there is no such line.
read_raft_state() {
  local pattern='newRaft .* term: ([0-9]+), commit: ([0-9]+), .* lastindex: ([0-9]+),'
  local numbers
  numbers=$(sed -En "s/.*$pattern.*/\\1 \\2 \\3/p" "$FORCE_LOG") || exit
  [ -n "$numbers" ] || return 1
  # shellcheck disable=SC2086 # one word a number
  set -- $numbers
  raft_term=$1
  raft_commit=$2
  raft_last_index=$3
}

# send_heartbeat TERM COMMIT_INDEX: sends a raftpb.Message to the peer port of the temporary etcd.
send_heartbeat() {
  local heartbeat=8 sender=1
  local id cluster_id folder version message
  id=$(print_member_id)
  cluster_id=$(print_cluster_id_of_data)
  folder=$(print_program_folder)
  version=$(print_etcd_version "$folder/etcd")
  message=$(print_protobuf 1 "$heartbeat" 2 "0x$id" 3 "$sender" 4 "$1" 8 "$2")
  printf %b "$message" | in_isolation run_curl "$HEALTH_SEC" -f --http1.1 --data-binary @- \
    -H "X-Etcd-Cluster-ID: $cluster_id" -H "X-Server-Version: $version" \
    "$own_peer_url/raft" >/dev/null || refuse_to_force
}

# print_protobuf FIELD NUMBER...: prints a message of unsigned numbers, as escapes for `printf %b`.
print_protobuf() {
  while [ "$#" -gt 0 ]; do
    print_varint "$(($1 * 8))"
    print_varint "$2"
    shift 2
  done
}

# print_varint NUMBER: the shell's numbers have a sign, so a NUMBER of 64 bits is read in halves.
print_varint() {
  local digits number
  digits=$(printf %016x "$1")
  number=$((0x${digits%????????} << 32 | 0x${digits#????????}))
  while [ "$((number & ~127))" -ne 0 ]; do
    printf '\\0%o' "$((number & 127 | 128))"
    number=$((number >> 7 & 0x1ffffffffffffff))
  done
  printf '\\0%o' "$number"
}

# Also makes etcd write a snapshot. A member that joins then receives the database, and does not
# rebuild the database from a log that an earlier --force-new-cluster may have shortened.
remove_other_members() {
  local earlier_snapshots
  earlier_snapshots=$(list_snapshots)
  start_temporary_etcd --force-new-cluster --snapshot-count 1
  await_temporary_etcd in_isolation is_healthy "$own_client_url" 2
  await_temporary_etcd has_new_snapshot "$earlier_snapshots"
  stop_isolated_etcd
}

list_snapshots() { echo "$STATE"/data/member/snap/*.snap; }

# has_new_snapshot EARLIER_SNAPSHOTS: the newest snapshot has the last name.
has_new_snapshot() {
  local snapshots
  snapshots=$(list_snapshots)
  [ "${snapshots##*/}" != "${1##*/}" ]
}
