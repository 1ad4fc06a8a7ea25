# shellcheck shell=sh
# Copies what the etcd member NAME on this host holds, restores the copy into a scratch member, and
# prints facts: version, token, the keys of the cluster before and after the copy and of the scratch
# member, and the sizes of two files (data, snapshot), whose bytes follow a NUL.
# `etcdctl snapshot save` has the v3 keys alone. The v2 keys are in the snapshots and the log of
# raft. `etcdctl backup` copies both, and generates a new cluster id for the copy, but it leaves out
# what the log says of members. Each such entry counts in the index of the v2 keys, so that later
# writes that are conditional on an index, like all of Docker's, would fail in the copy. So a first
# scratch member reads the whole log and writes a snapshot of raft, and `etcdctl backup` copies
# that. Removes everything that it creates. Variables: NAME; MAX_BYTES of the copy; QUORUM, yes or
# no: without one the member's files are copied, and the keys are those of the first scratch member.
# shellcheck source=lab/operate/backup/scratch.sh
. ./scratch.sh

end() {
  end_etcd
  rm -rf "${WORK-}"
}

# The files of raft that only grow unless etcd made a snapshot or began another log in the meantime.
raft_files() { (cd "$STATE/data/member" && ls snap wal); }

# settle URL: etcd writes how far the log is committed with the next entry, and a v2 read by quorum
# is an entry.
settle() { api "$1/v2/keys/?quorum=true" >/dev/null; }

# save URL: the v3 keys
save() { ctl "$1" snapshot save "$WORK/snapshot" >"$WORK/log" 2>&1 || refuse "etcdctl snapshot save failed: $(tail -n 2 "$WORK/log")"; }

copy() {
  before=$(raft_files)
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  save "$OWN_MEMBER"
  settle "$OWN_MEMBER" || refuse "it has no quorum"
  copy_log
  [ "$before" = "$(raft_files)" ]
}

copy_log() {
  rm -rf "$WORK/raw"
  mkdir -p "$WORK/raw/member/snap"
  cp -R --sparse=always "$STATE/data/member/wal" "$WORK/raw/member/"
  find "$STATE/data/member/snap" -name '*.snap' -exec cp {} "$WORK/raw/member/snap/" \;
}

# As gzip -1, which needs seconds for 100 MB that do not shrink, such as encrypted values. With
# python3 those are only stored.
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

# The revision of the v3 keys, which every change raises.
revision() { ctl "$OWN_MEMBER" get none --keys-only -w fields | grep '^"Revision"'; }

# Copies a member that has a quorum, and prints its keys before and after that.
take() {
  first=$(revision) || refuse "it has no quorum"
  keys before "$OWN_MEMBER" >"$WORK/before"
  copy || copy || copy || refuse "etcd kept writing its own snapshots during the copy; try again"
  compress <"$WORK/snapshot" >"$WORK/snapshot.gz"
  # The last 32 bytes are the SHA-256 of the others.
  truncate --size=-32 "$WORK/snapshot"
  mv "$WORK/snapshot" "$WORK/raw/member/snap/db"
  replay
  pack
  cat "$WORK/before"
  keys_v2 after "$OWN_MEMBER"
  if [ "$(revision)" = "$first" ]; then sed -n 's/^before\.v3/after.v3/p' "$WORK/before"; else keys_v3 after "$OWN_MEMBER"; fi
}

# The same without a quorum. The member may not answer, but it applies no writes, so its database
# can be copied as a file.
take_alone() {
  [ -d "$STATE/data/member" ] || refuse "it has no data"
  copy_log
  cp --sparse=always "$STATE/data/member/snap/db" "$WORK/raw/member/snap/"
  cmp -s "$STATE/data/member/snap/db" "$WORK/raw/member/snap/db" || refuse "its data changed during the copy; try again"
  replay
  beside keys before "$SCRATCH_URL" >"$WORK/before"
  beside save "$SCRATCH_URL"
  compress <"$WORK/snapshot" >"$WORK/snapshot.gz"
  pack
  cat "$WORK/before"
  sed 's/^before/after/' "$WORK/before"
}

replay() {
  scratch "$WORK/raw" --snapshot-count 1
  for _ in 1 2 3 4 5; do beside settle "$SCRATCH_URL"; done
}

pack() {
  end_etcd
  # It copies files and asks no member.
  ETCDCTL_API=2 "$(program_folder)/etcdctl" backup --with-v3 --data-dir "$WORK/raw" --backup-dir "$WORK/data" \
    >"$WORK/log" 2>&1 || refuse "etcdctl backup failed: $(tail -n 2 "$WORK/log")"
  rm -rf "$WORK/raw"
  { tar -C "$WORK" -cf "$WORK/data.tar" data && compress <"$WORK/data.tar" >"$WORK/data.tgz"; } || refuse "the copy could not be packed"
  rm -rf "$WORK/data" "$WORK/data.tar"
}

# A copy is good once a member has started from it.
try() {
  mkdir "$WORK/scratch"
  tar -C "$WORK/scratch" -xzf "$WORK/data.tgz"
  scratch "$WORK/scratch/data"
  beside keys scratch "$SCRATCH_URL"
  end_etcd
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

# Prints the index of the last entry that the member knows to be committed; 0 if it does not answer,
# and nothing without data.
progress() {
  [ -d "$STATE/data/member" ] || return 0
  index=$(PATIENCE=2 ctl "$OWN_MEMBER" endpoint status -w fields 2>/dev/null | sed -n 's/^"RaftIndex" : //p')
  echo "index ${index:-0}"
}
