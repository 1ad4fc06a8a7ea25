# shellcheck source-path=lab/operate/backup
# Runs a scratch member: a temporary, isolated etcd on a copy of the data of the member NAME.
. ../../hosts/etcd/client.sh
. ../../../components/etcd/scripts/isolated.sh

SCRATCH_URL=$(print_scheme)://127.0.0.1:12379

# scratch FOLDER FLAG...: starts a scratch member (a temporary, isolated etcd) on the data in
# FOLDER, and waits until the member responds.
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
  if start_isolated_etcd "$folder.log" "${SCRATCH_URL##*:}" "$(program_folder)/etcd" "$@" &&
    in_isolation await_healthy "$SCRATCH_URL" "$isolated_pid"; then return 0; fi
  refuse "no member starts from the copy: $(tail -n 3 "$folder.log")"
}
