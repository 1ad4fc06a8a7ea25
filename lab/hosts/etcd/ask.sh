# shellcheck source-path=lab/hosts/etcd
# Read-only queries that run on an etcd member's host. Requests to etcd use the member's TLS
# certificates if the member has any. Functions:
#   ask_member SEC URL   Prints etcd's response to a request, waiting up to SEC seconds. A URL that
#                        begins with a slash goes to the member on this host.
#   standing             Prints the state of the etcd member NAME: `quorum`, `data` (has data but no
#                        quorum) or `empty`. Prints nothing if the data is neither complete nor gone.
#   certificates         Prints a line for each certificate that etcd or the Docker engine uses: the
#                        user (`etcd` or `engine`), the certificate and its CA bundle in base64, and
#                        the host's current time.
. ../../../components/etcd/scripts/data.sh
. ../../../components/etcd/scripts/http.sh

ask_member() {
  tls_folder=
  for folder in /etc/dockernet-etcd-*/now; do
    if [ -e "$folder" ]; then tls_folder=$folder; fi
  done
  sec=$(($1 * ${SLOWNESS:-1}))
  case $2 in
  /*) run_curl "$sec" "$(print_scheme)://127.0.0.1:2379$2" ;;
  *) run_curl "$sec" "$2" ;;
  esac
}

standing() {
  if ask_member 2 '/v2/keys/?quorum=true' 2>/dev/null | grep -q '"action":"get"'; then
    echo "standing quorum"
  elif is_data_complete; then
    echo "standing data"
  elif [ "$(print_data_condition)" = gone ]; then
    echo "standing empty"
  fi
}

certificates() {
  for folder in /var/lib/dockernet-etcd-*/tls /var/lib/dockernet-cluster-store/certificates/now; do
    [ -e "$folder/cert.pem" ] || continue
    case $folder in */tls) whose=etcd ;; *) whose=engine ;; esac
    echo "certificate $whose $(base64 -w 0 "$folder/cert.pem") $(base64 -w 0 "$folder/ca.pem") $(date +%s)"
  done
}
