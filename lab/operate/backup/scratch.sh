# shellcheck shell=sh
# A scratch member: an etcd on a copy of the data of the member NAME. It has that member's id, and
# calls the others while it reads its log, in spite of --force-new-cluster. They would take it for
# that member, so it gets a network namespace of its own.
# shellcheck source=lab/hosts/etcd/client.sh
. ../../hosts/etcd/client.sh

SCRATCH_URL=$(scheme)://127.0.0.1:12379

# scratch FOLDER FLAG...: starts one as SCRATCH_PID, and waits until it answers
scratch() {
  folder=$1
  shift
  if [ -n "$TLS" ]; then
    set -- "$@" --cert-file "$TLS/cert.pem" --key-file "$TLS/key.pem" --trusted-ca-file "$TLS/ca.pem" --client-cert-auth
  fi
  # Alone it has nobody to wait for before it elects itself.
  # shellcheck disable=SC2046 # no word or more
  set -- "$@" --name "$NAME" --data-dir "$folder" --force-new-cluster --heartbeat-interval 10 --election-timeout 100 \
    --listen-peer-urls http://127.0.0.1:12380 --initial-advertise-peer-urls http://127.0.0.1:12380 \
    --listen-client-urls "$SCRATCH_URL" --advertise-client-urls "$SCRATCH_URL" $(v2_flag "$(program_folder)")
  # shellcheck disable=SC2046 # no word or one
  unshare --net sh -c 'ip link set lo up && exec "$@"' sh env NO_PROXY='*' $(architecture_variable) "$(program_folder)/etcd" "$@" \
    </dev/null >"$folder.log" 2>&1 &
  SCRATCH_PID=$!
  # etcdctl would wait a second after a refused connection.
  for _ in $(seq 20); do if scratch_listens; then break; else sleep 0.05; fi; done
  beside await_healthy "$SCRATCH_URL" "$SCRATCH_PID" || refuse "no member starts from the copy: $(tail -n 3 "$folder.log")"
}

enter() { nsenter --target "$SCRATCH_PID" --net "$@"; }

scratch_listens() {
  [ "$(readlink "/proc/$SCRATCH_PID/ns/net")" != "$(readlink /proc/self/ns/net)" ] &&
    [ -n "$(enter ss -H -ltn "sport = :${SCRATCH_URL##*:}" 2>/dev/null)" ]
}

# beside FUNCTION ARGUMENT...: a function of client.sh, whose clients (curl, and etcdctl under
# timeout) run in that namespace
# shellcheck disable=SC2317 # called by that function
beside() (
  curl() { enter curl "$@"; }
  timeout() { enter timeout "$@"; }
  "$@"
)
