# shellcheck source-path=lab/etcd
# Runs a scratch member: a temporary, isolated etcd on a copy of the data of the member NAME.
. ./keys.sh
. ../../components/etcd/scripts/isolated.sh

SCRATCH_URL=$(print_scheme)://127.0.0.1:12379
# An etcd snapshot is a database, followed by the SHA-256 hash of that database.
HASH_BYTES=32

# step TEXT: tells the workstation what the script does next.
step() { echo "step $1"; }

# check_temporary_room MB LOGS: the copies may share their disk with the member, and a full disk
# would stop the member. Each scratch member, and the member itself, preallocates one of the LOGS.
check_temporary_room() {
  local needed_mb="$(($1 + $2 * LEAST_FREE_MB))" free_mb
  free_mb=$(df --output=avail -B 1000000 /var/tmp)
  free_mb=${free_mb##*[!0-9]}
  [ "$free_mb" -ge "$needed_mb" ] ||
    refuse "/var/tmp has $free_mb MB free, and the copy needs $needed_mb MB there; free disk space"
}

# scratch FOLDER FLAG...: starts a scratch member on the data in FOLDER, and waits until the member
# responds. The member has no quota, so that a full database can be copied too.
scratch() {
  local folder="$1" V2=no
  shift
  # shellcheck disable=SC2034 # used by print_v2_flag
  if serves_v2; then V2=yes; fi
  if [ -n "$tls_folder" ]; then
    set -- "$@" --cert-file "$tls_folder/cert.pem" --key-file "$tls_folder/key.pem" --trusted-ca-file "$tls_folder/ca.pem" --client-cert-auth
  fi
  # The temporary etcd has no peers to wait for, so a short election timeout speeds up its start.
  # shellcheck disable=SC2046 # no word or more
  set -- "$@" --name "$NAME" --data-dir "$folder" --force-new-cluster --heartbeat-interval 10 --election-timeout 100 \
    --listen-peer-urls http://127.0.0.1:12380 --initial-advertise-peer-urls http://127.0.0.1:12380 --quota-backend-bytes=-1 \
    --listen-client-urls "$SCRATCH_URL" --advertise-client-urls "$SCRATCH_URL" $(print_v2_flag "$(program_folder)")
  if start_isolated_etcd "$folder.log" "${SCRATCH_URL##*:}" "$(program_folder)/etcd" "$@" &&
    in_isolation await_healthy "$SCRATCH_URL" "$isolated_pid"; then return 0; fi
  refuse "no member starts from the copy: $(tail -n 3 "$folder.log")"
}

# copy_log FOLDER: follows symlinks, because a copied link would let the scratch member write to the
# live log.
copy_log() {
  rm -rf "$1" || return
  mkdir -p "$1/member/snap" || return
  cp -RL --sparse=always "$STATE/data/member/wal" "$1/member/" || return
  # find passes the exit code of cp on only with `+`.
  find -H "$STATE/data/member/snap" -name '*.snap' -exec cp -t "$1/member/snap/" {} +
}

# copy_files FOLDER: copies the data of a member that applies no writes.
copy_files() {
  copy_log "$1" || refuse "its log could not be copied to $1"
  cp --sparse=always "$STATE/data/member/snap/db" "$1/member/snap/" ||
    refuse "its database could not be copied to $1"
}

# drop_members FOLDER TARGET: moves data with v2 keys to TARGET, without the former members.
drop_members() {
  local output
  output=$(ETCDCTL_API=2 "$(program_folder)/etcdctl" backup --with-v3 --data-dir "$1" --backup-dir "$2" 2>&1) ||
    refuse "etcdctl backup failed: $(echo "$output" | tail -n 2)"
  rm -rf "$1"
}

# unpack FOLDER [REVISION]: turns the files of a backup in FOLDER (manifest.ts) into FOLDER/data.
# With REVISION, the data goes on at that revision, and all earlier revisions count as compacted.
unpack() {
  if [ -e "$1/snapshot.db.gz" ]; then
    gzip -dc "$1/snapshot.db.gz" >"$1/snapshot.db" || refuse "the copy could not be unpacked"
    rm "$1/snapshot.db.gz"
  fi
  if [ ! -e "$1/data.tgz" ]; then
    restore_snapshot "$1/snapshot.db" "$1/data" "${2-}"
    return
  fi
  tar -C "$1" -xzf "$1/data.tgz" data || refuse "the copy could not be unpacked"
  rm "$1/data.tgz"
  if [ -e "$1/snapshot.db" ]; then
    truncate --size="-$HASH_BYTES" "$1/snapshot.db"
    mv "$1/snapshot.db" "$1/data/member/snap/db"
  fi
  [ -z "${2-}" ] || move_revision "$1" "$2"
}

# move_revision FOLDER REVISION: only `snapshot restore` can move a revision. That command drops the
# v2 keys, so only its database is used, beside the backup's own log. The name of raft's snapshot
# ends with its index, and the backup's replay has left no write after that index.
move_revision() {
  local snap="$1/data/member/snap" name
  restore_snapshot "$snap/db" "$1/moved" "$2" --skip-hash-check
  mv "$1/moved/member/snap/db" "$snap/db"
  rm -rf "$1/moved"
  name=$(basename "$snap"/*.snap .snap)
  set_applied_index "$snap/db" "${name#*-}"
  drop_members "$1/data" "$1/moved"
  mv "$1/moved" "$1/data"
}

# set_applied_index DATABASE HEX: `snapshot restore` sets the database's place in the log to 1, and no
# command sets another. In the file, the eight bytes follow their key, and have no checksum.
set_applied_index() {
  local key=consistent_index offsets offset value
  offsets=$(grep -zaboF "$key" "$1" | tr '\0' '\n' | cut -d : -f 1)
  for offset in $offsets; do
    offset=$((offset + ${#key}))
    value=$(od -An -v -tx1 -j "$offset" -N 8 "$1" | tr -d ' ')
    [ "$value" = 0000000000000001 ] || continue
    print_bytes "$2" | dd of="$1" bs=1 seek="$offset" conv=notrunc status=none
  done
}

# print_bytes HEX: the printf of the shell may lack \x.
print_bytes() { env printf "$(echo "$1" | sed 's/../\\x&/g')"; }

# From etcd 3.6 on, only etcdutl works on a snapshot's file.
run_snapshot_command() {
  local program
  program=$(program_folder)/etcdutl
  [ -x "$program" ] || program=${program%/*}/etcdctl
  ETCDCTL_API=3 "$program" snapshot "$@" 2>&1
}

# etcd has these flags since 3.4.27 and 3.5.10.
can_move_revision() {
  local help
  help=$(run_snapshot_command restore --help) || refuse "etcd's snapshot restore does not run: $help"
  contains "$help" --bump-revision
}

# restore_snapshot FILE TARGET REVISION FLAG...: REVISION may be empty. etcd derives the cluster's id
# from the token, and a new id keeps the former members out.
restore_snapshot() {
  local file="$1" target="$2" revision="$3" bump output
  shift 3
  if [ -n "$revision" ]; then
    bump=$(print_bump "$file" "$revision") || exit
    set -- "$@" --bump-revision "$bump" --mark-compacted
  fi
  output=$(run_snapshot_command restore "$file" "$@" --data-dir "$target" --name "$NAME" \
    --initial-cluster "$NAME=http://127.0.0.1:12380" --initial-advertise-peer-urls http://127.0.0.1:12380 \
    --initial-cluster-token "restored-$(date +%s)-$$") ||
    refuse "etcd cannot restore the snapshot: $(print_etcdctl_reason "$output")"
  rm "$file"
}

# print_bump FILE REVISION: a snapshot that is beyond REVISION moves on by the usual billion.
print_bump() {
  local output saved
  output=$(run_snapshot_command status "$1" -w fields) ||
    refuse "etcd cannot read the snapshot: $(print_etcdctl_reason "$output")"
  saved=$(print_field "$output" Revision) || return
  echo "$((${saved:?} < $2 ? $2 - saved : 1000000000))"
}
