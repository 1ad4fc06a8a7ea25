# shellcheck source-path=lab/operate/backup
# Copies the data of the etcd member NAME on this host, and verifies the copy by starting a scratch
# member (a temporary, isolated etcd) from it. The script removes every file that it creates.
#
# The script prints these facts: etcd's version, the cluster's token, the cluster's keys before and
# after the copy, the scratch member's keys, and the sizes of two files: `data` (the packed copy)
# and `snapshot` (etcd's v3 snapshot). A NUL byte and the contents of both files follow.
#
# `etcdctl snapshot save` is not enough, because it saves only the v3 keys. The v2 keys are in
# raft's snapshots and log. `etcdctl backup` copies both keyspaces and gives the copy a new cluster
# id, but drops the log entries about membership. Those entries count towards the index of the v2
# keys, so writes that are conditional on an index, as all of Docker's writes are, would fail in the
# copy. Therefore a first scratch member replays the whole log and writes a raft snapshot, and
# `etcdctl backup` copies that member's data.
#
# Variables:
#   NAME       the etcd member's name
#   MAX_BYTES  the maximum size of the copy
#   QUORUM     yes if the member has a quorum. If no, the member's files are copied directly, and
#              the keys are listed from the temporary etcd that replays the copied log
. ./scratch.sh

end() {
  stop_isolated_etcd || :
  rm -rf "${WORK-}"
}

# raft_files: lists the member's raft snapshots and log files. The list changes only when etcd
# writes a snapshot or starts a new log file, which invalidates a copy that is in progress.
raft_files() { (cd "$STATE/data/member" && ls snap wal); }

# settle URL: makes etcd write its commit index to the log on disk. etcd records that index only
# with the next log entry, and a v2 quorum read creates a log entry.
settle() { api "$1/v2/keys/?quorum=true" >/dev/null; }

# save URL: saves a snapshot of the v3 keys of the member at URL to $WORK/snapshot.
save() { ctl "$1" snapshot save "$WORK/snapshot" >"$WORK/log" 2>&1 || refuse "etcdctl snapshot save failed: $(tail -n 2 "$WORK/log")"; }

# copy: returns 1 if etcd has changed its files meanwhile, and exits after any other failure.
copy() {
  before=$(raft_files)
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  save "$OWN_MEMBER"
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  copy_code=0
  copy_log || copy_code=$?
  [ "$before" = "$(raft_files)" ] || return 1
  [ "$copy_code" -eq 0 ] || refuse "its log could not be copied to $WORK. Make room on that disk, or fix the error above"
}

# Follows symlinks, because a copied link would let the scratch member write to the live log.
copy_log() {
  rm -rf "$WORK/raw" || return
  mkdir -p "$WORK/raw/member/snap" || return
  cp -RL --sparse=always "$STATE/data/member/wal" "$WORK/raw/member/" || return
  # find passes the exit code of cp on only with `+`.
  find -H "$STATE/data/member/snap" -name '*.snap' -exec cp -t "$WORK/raw/member/snap/" {} +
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

# revision: prints the revision of etcd's v3 keyspace, which increases with every change.
revision() { ctl "$OWN_MEMBER" get none --keys-only -w fields | grep '^"Revision"'; }

# take: copies the data of an etcd member that has a quorum, and prints the member's keys from
# before and after the copy.
take() {
  first=$(revision) || refuse "it has no quorum"
  keys before "$OWN_MEMBER" >"$WORK/before"
  copy || copy || copy || refuse "etcd kept writing its own snapshots during the copy; try again"
  compress <"$WORK/snapshot" >"$WORK/snapshot.gz"
  # An etcd snapshot ends with a 32-byte SHA-256 checksum. Cut that off to get a plain database.
  truncate --size=-32 "$WORK/snapshot"
  mv "$WORK/snapshot" "$WORK/raw/member/snap/db"
  replay
  pack
  cat "$WORK/before"
  keys_v2 after "$OWN_MEMBER"
  if [ "$(revision)" = "$first" ]; then sed -n 's/^before\.v3/after.v3/p' "$WORK/before"; else keys_v3 after "$OWN_MEMBER"; fi
}

# take_alone: copies the data of a member that has no quorum. The member may not respond, but it
# applies no writes either, so the database file can be copied directly.
take_alone() {
  refuse_if_data unmounted unreadable incomplete
  has_data || refuse "it has no data"
  copy_log
  cp --sparse=always "$STATE/data/member/snap/db" "$WORK/raw/member/snap/"
  cmp -s "$STATE/data/member/snap/db" "$WORK/raw/member/snap/db" || refuse "its data changed during the copy; try again"
  replay
  in_isolation keys before "$SCRATCH_URL" >"$WORK/before"
  in_isolation save "$SCRATCH_URL"
  compress <"$WORK/snapshot" >"$WORK/snapshot.gz"
  pack
  cat "$WORK/before"
  sed 's/^before/after/' "$WORK/before"
}

replay() {
  scratch "$WORK/raw" --snapshot-count 1
  for _ in 1 2 3 4 5; do in_isolation settle "$SCRATCH_URL"; done
}

pack() {
  stop_isolated_etcd
  # `etcdctl backup` only copies files, so no etcd member needs to be running.
  ETCDCTL_API=2 "$(program_folder)/etcdctl" backup --with-v3 --data-dir "$WORK/raw" --backup-dir "$WORK/data" \
    >"$WORK/log" 2>&1 || refuse "etcdctl backup failed: $(tail -n 2 "$WORK/log")"
  rm -rf "$WORK/raw"
  { tar -C "$WORK" -cf "$WORK/data.tar" data && compress <"$WORK/data.tar" >"$WORK/data.tgz"; } || refuse "the copy could not be packed"
  rm -rf "$WORK/data" "$WORK/data.tar"
}

# try: verifies the copy of etcd's data by starting a scratch member (a temporary, isolated etcd)
# from the copy, and prints that member's keys.
try() {
  mkdir "$WORK/scratch"
  tar -C "$WORK/scratch" -xzf "$WORK/data.tgz"
  scratch "$WORK/scratch/data"
  in_isolation keys scratch "$SCRATCH_URL"
  stop_isolated_etcd
}

backup() {
  umask 077
  WORK=$(mktemp -d /var/tmp/dockernet-etcd-backup.XXXXXX) || refuse "could not create a folder in /var/tmp"
  trap end EXIT
  trap 'exit 1' INT TERM HUP
  echo "version $(version)"
  echo "token $(cat "$STATE/token")"
  if [ "${QUORUM:?}" = yes ]; then take; else take_alone; fi
  data=$(stat -c %s "$WORK/data.tgz") snapshot=$(stat -c %s "$WORK/snapshot.gz")
  size=$((data + snapshot))
  [ "$size" -le "${MAX_BYTES:?}" ] || refuse "the copy has $size bytes, and lab backup takes at most $MAX_BYTES; use etcdctl snapshot save"
  try
  printf 'data %s\nsnapshot %s\n\0' "$data" "$snapshot"
  cat "$WORK/data.tgz" "$WORK/snapshot.gz"
}

# progress: prints the index of the last raft entry that the etcd member knows to be committed.
# Prints the index 0 if the member does not respond, and nothing without complete data.
progress() {
  is_data_complete || return 0
  index=$(PATIENCE=2 ctl "$OWN_MEMBER" endpoint status -w fields 2>/dev/null | sed -n 's/^"RaftIndex" : //p')
  echo "index ${index:-0}"
}
