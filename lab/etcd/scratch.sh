# shellcheck source-path=lab/etcd
# Runs a scratch member: a temporary, isolated etcd on a copy of the data of the member NAME.
. ./keys.sh
. ../../components/etcd/scripts/isolated.sh

SCRATCH_URL=$(print_scheme)://127.0.0.1:12379
# An etcd snapshot is a database, followed by the SHA-256 hash of that database.
HASH_BYTES=32

# step TEXT: tells the workstation what the script does next.
step() { echo "step $1"; }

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

# unpack FOLDER: turns the files of a backup in FOLDER (manifest.ts) into FOLDER/data.
unpack() {
  if [ -e "$1/snapshot.db.gz" ]; then
    gzip -dc "$1/snapshot.db.gz" >"$1/snapshot.db" || refuse "the copy could not be unpacked"
    rm "$1/snapshot.db.gz"
  fi
  if [ ! -e "$1/data.tgz" ]; then
    restore_snapshot "$1"
    return
  fi
  tar -C "$1" -xzf "$1/data.tgz" data || refuse "the copy could not be unpacked"
  rm "$1/data.tgz"
  [ -e "$1/snapshot.db" ] || return 0
  truncate --size="-$HASH_BYTES" "$1/snapshot.db"
  mv "$1/snapshot.db" "$1/data/member/snap/db"
}

# restore_snapshot FOLDER: etcd derives the cluster's id from the token, and a new id keeps the
# former members out. From etcd 3.6 on, only etcdutl has this command.
restore_snapshot() {
  local program output
  program=$(program_folder)/etcdutl
  [ -x "$program" ] || program=${program%/*}/etcdctl
  output=$(ETCDCTL_API=3 "$program" snapshot restore "$1/snapshot.db" --data-dir "$1/data" --name "$NAME" \
    --initial-cluster "$NAME=http://127.0.0.1:12380" --initial-advertise-peer-urls http://127.0.0.1:12380 \
    --initial-cluster-token "restored-$(date +%s)-$$" 2>&1) ||
    refuse "etcd cannot restore the snapshot: $(echo "$output" | tail -n 1)"
  rm "$1/snapshot.db"
}
