# shellcheck source-path=lab/hosts/etcd
# Read-only queries about the etcd member NAME, which run on that member's host. Requests to etcd
# use the member's TLS certificates if the member has any. Functions:
#   ask_member SEC URL   Prints etcd's response to a request, waiting up to SEC seconds. A URL that
#                        begins with a slash goes to the member NAME.
#   standing             Prints the fact `standing`: `quorum`, or `unknown` if the host cannot tell.
#                        Without a quorum: `data`, `empty`, or `damaged` if the data is neither
#                        complete nor gone.
#   arguments            Prints the command line of the running member, one argument per line.
#   certificates         Prints a line for each certificate that etcd or the Docker engine uses: the
#                        user (`etcd` or `engine`), the certificate and its CA bundle in base64, and
#                        the host's current time.
. ./client.sh

STORE_STATE=/var/lib/dockernet-cluster-store

ask_member() {
  local limit_sec="$(($1 * ${SLOWNESS:-1}))"
  case $2 in
  /*) run_curl "$limit_sec" "$OWN_MEMBER$2" ;;
  *) run_curl "$limit_sec" "$2" ;;
  esac
}

standing() {
  local standing
  standing=$(print_standing) || standing=unknown
  echo "standing $standing"
}

print_standing() {
  local quorum condition
  quorum=$(print_own_quorum "$OWN_MEMBER" "$OWN_PEER") || return
  if [ "$quorum" = yes ]; then
    echo quorum
  elif is_data_complete; then
    echo data
  else
    condition=$(print_data_condition) || return
    case $condition in
    gone) echo empty ;;
    unknown) echo unknown ;;
    *) echo damaged ;;
    esac
  fi
}

arguments() {
  local pid
  pid=$(print_member_pid) || exit
  [ -z "$pid" ] || tr '\0' '\n' <"/proc/$pid/cmdline"
}

# The host's engine may keep its networks in the cluster of another environment.
certificates() {
  local owner engine_owner
  print_certificate etcd "$STATE/tls"
  owner=$(print_file_if_present "$STATE/owner") || exit
  engine_owner=$(print_file_if_present "$STORE_STATE/owner") || exit
  [ "$engine_owner" != "$owner" ] || print_certificate engine "$STORE_STATE/certificates/now"
}

# print_certificate USER FOLDER
print_certificate() {
  [ -e "$2/cert.pem" ] || return 0
  echo "certificate $1 $(base64 -w 0 "$2/cert.pem") $(base64 -w 0 "$2/ca.pem") $(date +%s)"
}
