# shellcheck shell=sh
# Runs a scratch member: a temporary etcd on a copy of the data of the member NAME. The scratch
# member has the real member's id, and contacts the other members while it replays the log, despite
# --force-new-cluster. The other members would mistake it for the real member, so the scratch member
# runs in a separate network namespace.
# shellcheck source=lab/hosts/etcd/client.sh
. ../../hosts/etcd/client.sh

SCRATCH_URL=$(print_scheme)://127.0.0.1:12379

# scratch FOLDER FLAG...: starts a scratch member (a temporary, isolated etcd) on the data in
# FOLDER, stores its process id in SCRATCH_PID, and waits until the member responds.
scratch() {
  folder=$1
  shift
  if [ -n "$tls_folder" ]; then
    set -- "$@" --cert-file "$tls_folder/cert.pem" --key-file "$tls_folder/key.pem" --trusted-ca-file "$tls_folder/ca.pem" --client-cert-auth
  fi
  # The temporary etcd has no peers to wait for, so a short election timeout speeds up its start.
  # shellcheck disable=SC2046 # no word or more
  set -- "$@" --name "$NAME" --data-dir "$folder" --force-new-cluster --heartbeat-interval 10 --election-timeout 100 \
    --listen-peer-urls http://127.0.0.1:12380 --initial-advertise-peer-urls http://127.0.0.1:12380 \
    --listen-client-urls "$SCRATCH_URL" --advertise-client-urls "$SCRATCH_URL" $(print_v2_flag "$(program_folder)")
  # shellcheck disable=SC2046 # no word or one
  unshare --net sh -c 'ip link set lo up && exec "$@"' sh env NO_PROXY='*' $(print_architecture_variable) "$(program_folder)/etcd" "$@" \
    </dev/null >"$folder.log" 2>&1 &
  SCRATCH_PID=$!
  # Wait until the temporary etcd's client port is open, because etcdctl pauses for a second after a
  # refused connection.
  for _ in $(seq 20); do if scratch_listens; then break; else sleep 0.05; fi; done
  beside await_healthy "$SCRATCH_URL" "$SCRATCH_PID" || refuse "no member starts from the copy: $(tail -n 3 "$folder.log")"
}

enter() { nsenter --target "$SCRATCH_PID" --net "$@"; }

scratch_listens() {
  [ "$(readlink "/proc/$SCRATCH_PID/ns/net")" != "$(readlink /proc/self/ns/net)" ] &&
    [ -n "$(enter ss -H -ltn "sport = :${SCRATCH_URL##*:}" 2>/dev/null)" ]
}

# beside FUNCTION ARGUMENT...: calls a function of client.sh so that its curl and etcdctl run in the
# temporary etcd's network namespace. This works by overriding `curl` and `timeout`, since client.sh
# always runs etcdctl under `timeout`.
# shellcheck disable=SC2317,SC2329 # called by that function
beside() (
  curl() { enter curl "$@"; }
  timeout() { enter timeout "$@"; }
  "$@"
)
