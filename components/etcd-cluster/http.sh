# shellcheck shell=sh
# Requests to etcd's HTTP API.
#
# Variable:
#   TLS  folder with the client certificates; empty without TLS (etcdctl.sh)

# http SEC ARGUMENT...: runs curl with the etcd client certificate from the folder $TLS (if set), no
# proxy, and a timeout of SEC seconds.
http() {
  limit=$1
  shift
  if [ -n "$TLS" ]; then set -- --cacert "$TLS/ca.pem" --cert "$TLS/cert.pem" --key "$TLS/key.pem" "$@"; fi
  curl --noproxy '*' -sS -m "$limit" "$@"
}

# versions URL: prints the member's etcd version and the cluster version, such as `3.5.35 3.5.0`.
# Prints nothing if the member does not respond, or if the cluster has not agreed on a version yet.
versions() {
  http 3 -f "$1/version" 2>/dev/null | sed -n 's/.*"etcdserver":"\([0-9.]*\)".*"etcdcluster":"\([0-9.]*\)".*/\1 \2/p'
}
