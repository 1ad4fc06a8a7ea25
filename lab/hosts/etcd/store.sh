# shellcheck source-path=lab/hosts/etcd
# Asks the cluster store of this host's Docker engine, with the engine's TLS certificates if the
# engine has any.
. ../../../components/etcd/scripts/etcdctl.sh
. ../../../components/etcd/scripts/http.sh

# ask_store SEC ADDRESS:PORT/PATH: prints etcd's response, waiting up to SEC seconds.
ask_store() {
  tls_folder=$(print_active_certificates /var/lib/dockernet-cluster-store/certificates)
  run_curl "$(($1 * ${SLOWNESS:-1}))" "$(print_scheme)://$2"
}
