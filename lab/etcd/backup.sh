# shellcheck source-path=lab/etcd
# Copies the data of the etcd member NAME on this host, and starts a scratch member from the copy,
# as a restore would. The script removes every file that it creates.
#
# `backup` prints, in this order:
#   1. the facts version and token, and with a quorum `before API INDEX` (print_indexes)
#   2. the scratch member's keys (keys.sh)
#   3. with a quorum, the cluster's keys and the facts `after API INDEX`
#   4. the facts `file NAME BYTES`, the line `files`, and the contents of those files
#
# `etcdctl snapshot save` saves only the v3 keys. The v2 keys are in raft's snapshots and log.
# `etcdctl backup` copies both keyspaces and gives the copy a new cluster id, but drops the log
# entries about membership. Those entries count towards the index of the v2 keys, so writes that are
# conditional on an index, as all of Docker's writes are, would fail in the copy. Therefore a first
# scratch member replays the whole log and writes a raft snapshot, and `etcdctl backup` copies that
# member's data.
#
# Variables:
#   NAME, SIZE_MB  as in client.sh
#   QUORUM         yes if the member has a quorum. If no, the member's files are copied directly
. ./scratch.sh

# Prints the facts by which the workstation chooses the member to copy, or nothing without complete
# data. A member that does not respond has the index 0.
standing() {
  local index quorum_fact leader
  is_data_complete || return 0
  index=$(print_status_field "$OWN_MEMBER" RaftIndex 2>/dev/null) || index=
  echo "index ${index:-0}"
  echo "bytes $(print_database_bytes)"
  [ -z "$tls_folder" ] || echo "certificate $(base64 -w 0 "$tls_folder/cert.pem")"
  quorum_fact=$(print_quorum_fact)
  echo "$quorum_fact"
  [ "$quorum_fact" = "quorum yes" ] || return 0
  leader=$(print_status_field "$OWN_MEMBER" Leader)
  [ "$leader" != "$(print_status_field "$OWN_MEMBER" MemberID)" ] || echo "leader yes"
}

backup() {
  umask 077
  check_isolation
  WORK=$(mktemp -d /var/tmp/dockernet-etcd-backup.XXXXXX) || refuse "could not create a folder in /var/tmp"
  trap end EXIT
  trap 'exit 1' INT TERM HUP PIPE
  check_room
  mkdir "$WORK/files"
  echo "version $(version)"
  echo "token $(cat "$STATE/token")"
  step "copying the data"
  if [ "${QUORUM:?}" = yes ]; then take; else take_alone; fi
  step "starting a scratch member from the copy"
  try
  if [ "$QUORUM" = yes ]; then
    list_keys "$OWN_MEMBER"
    print_indexes after
  fi
  print_files
}

end() {
  stop_isolated_etcd || :
  rm -rf "${WORK-}"
}

check_room() {
  local database_mb log_mb=0
  database_mb=$(($(print_database_bytes) / 1000000))
  if serves_v2 || [ "${QUORUM:?}" = no ]; then
    log_mb=$(du -sLB 1000000 "$STATE/data/member/wal" 2>/dev/null | cut -f 1)
  fi
  check_temporary_room "$((3 * database_mb + ${log_mb:-0}))" 3
}

# take: copies the data of a member that has a quorum.
take() {
  print_indexes before
  if ! serves_v2; then
    save "$OWN_MEMBER"
    compress_snapshot
    return
  fi
  copy || copy || copy || refuse "etcd kept writing its own snapshots during the copy; try again"
  truncate --size="-$HASH_BYTES" "$WORK/snapshot"
  mv "$WORK/snapshot" "$WORK/raw/member/snap/db"
  replay_and_pack
}

# take_alone: copies the data of a member that has no quorum. The member may not respond, but it
# applies no writes either, so the database file can be copied directly.
take_alone() {
  refuse_if_data unmounted unreadable incomplete
  has_data || refuse "it has no data"
  copy_files "$WORK/raw"
  cmp -s "$STATE/data/member/snap/db" "$WORK/raw/member/snap/db" || refuse "its data changed during the copy; try again"
  if serves_v2; then
    replay_and_pack
    return
  fi
  scratch "$WORK/raw"
  in_isolation save "$SCRATCH_URL"
  stop_isolated_etcd
  rm -rf "$WORK/raw"
  compress_snapshot
}

# print_indexes WHEN: prints the number of the latest change for each API.
print_indexes() {
  local answer
  answer=$(ctl "$OWN_MEMBER" get none --keys-only -w fields 2>&1) ||
    refuse "it does not tell its revision: $(echo "$answer" | tail -n 1)"
  echo "$answer" | sed -n "s/^\"Revision\" : /$1 v3 /p"
  serves_v2 || return 0
  answer=$(api "$OWN_MEMBER/v2/keys/?quorum=true" --dump-header - --output /dev/null) ||
    refuse "its v2 API does not answer"
  echo "$answer" | sed -n "s/^x-etcd-index: \([0-9]*\).*/$1 v2 \1/Ip"
}

# raft_files: lists the member's raft snapshots and log files. The list changes only when etcd
# writes a snapshot or starts a new log file, which invalidates a copy that is in progress.
raft_files() { (cd "$STATE/data/member" && ls snap wal); }

# settle URL: makes etcd write its commit index to the log on disk. etcd records that index only
# with the next log entry, and a v2 quorum read creates a log entry.
settle() { api "$1/v2/keys/?quorum=true" >/dev/null; }

# save URL: saves a snapshot of the v3 keys of the member at URL to $WORK/snapshot.
save() {
  PATIENCE=$LONG_SEC ctl "$1" snapshot save "$WORK/snapshot" >"$WORK/log" 2>&1 ||
    refuse "etcdctl snapshot save failed: $(tail -n 1 "$WORK/log")"
}

# copy: returns 1 if etcd has changed its files meanwhile, and exits after any other failure.
copy() {
  before=$(raft_files)
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  save "$OWN_MEMBER"
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  copy_code=0
  copy_log "$WORK/raw" || copy_code=$?
  [ "$before" = "$(raft_files)" ] || return 1
  [ "$copy_code" -eq 0 ] || refuse "its log could not be copied to $WORK. Make room on that disk, or fix the error above"
}

# Turns $WORK/raw into the files of a backup. The database goes into a file of its own, as a
# snapshot that etcd's tools can restore.
replay_and_pack() {
  step "replaying the log"
  scratch "$WORK/raw" --snapshot-count 1
  for _ in 1 2 3 4 5; do in_isolation settle "$SCRATCH_URL"; done
  stop_isolated_etcd
  drop_members "$WORK/raw" "$WORK/data"
  mv "$WORK/data/member/snap/db" "$WORK/snapshot"
  append_hash "$WORK/snapshot"
  compress_snapshot
  tar -C "$WORK" -cf "$WORK/data.tar" data
  compress <"$WORK/data.tar" >"$WORK/files/data.tgz"
  rm -rf "$WORK/data" "$WORK/data.tar"
}

# append_hash FILE
append_hash() {
  local sum
  sum=$(sha256sum <"$1")
  print_bytes "${sum%% *}" >>"$1"
}

compress_snapshot() {
  step "compressing the copy"
  compress <"$WORK/snapshot" >"$WORK/files/snapshot.db.gz"
  rm "$WORK/snapshot"
}

# compress: compresses standard input like gzip -1. gzip wastes seconds on 100 MB of incompressible
# data, such as encrypted values, so if python3 is installed, incompressible parts are stored as
# they are.
compress() {
  command -v python3 >/dev/null || {
    gzip -1
    return
  }
  python3 -I -c '
import gzip, sys, zlib
for part in iter(lambda: sys.stdin.buffer.read(1 << 20), b""):
    sample = b"".join(part[at:at + 2048] for at in range(0, len(part), 65000))
    shrinks = len(zlib.compress(sample, 1)) < 0.9 * len(sample)
    sys.stdout.buffer.write(gzip.compress(part, int(shrinks)))
'
}

try() {
  cp -Rl "$WORK/files" "$WORK/try"
  unpack "$WORK/try"
  scratch "$WORK/try/data"
  in_isolation list_keys "$SCRATCH_URL"
  stop_isolated_etcd
  rm -rf "$WORK/try"
}

print_files() (
  cd "$WORK/files"
  stat -c 'file %n %s' -- *
  echo files
  cat -- *
)
