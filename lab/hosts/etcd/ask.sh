# shellcheck shell=sh
# Single questions to etcd from a member's host, with the certificates of the member there if it has
# any.
#   ask_member SEC URL   prints the answer; a URL that begins with a slash is that of the host's own
#                        member
#   standing             prints whether the member NAME has a quorum, only data, or is empty;
#                        nothing if only root could tell
#   certificates         prints a fact for each certificate that etcd or the engine uses: whose it
#                        is, the certificate and the CAs
#                  that it comes with, in base64, and the host's time
# shellcheck source=components/etcd-cluster/etcdctl.sh
. ../../../components/etcd-cluster/etcdctl.sh
# shellcheck source=components/etcd-cluster/http.sh
. ../../../components/etcd-cluster/http.sh

ask_member() {
  TLS=
  for folder in /etc/dockernet-etcd-*/now; do
    if [ -e "$folder" ]; then TLS=$folder; fi
  done
  sec=$(($1 * ${SLOWNESS:-1}))
  case $2 in
  /*) http "$sec" "$(scheme)://127.0.0.1:2379$2" ;;
  *) http "$sec" "$2" ;;
  esac
}

standing() {
  if ask_member 2 '/v2/keys/?quorum=true' 2>/dev/null | grep -q '"action":"get"'; then
    echo "standing quorum"
  elif [ -e "/var/lib/dockernet-etcd-${NAME:?}/data/member" ]; then
    echo "standing data"
  elif [ "$(id -u)" = 0 ]; then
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
