# Requests to etcd's HTTP API.
#
# Variable:
#   tls_folder  folder with the client certificates; empty without TLS (etcdctl.sh)

# run_curl SEC ARGUMENT...: runs curl with the etcd client certificate from the folder $tls_folder
# (if set), no proxy, no .curlrc, and a timeout of SEC seconds.
run_curl() {
  local limit_sec="$1"
  shift
  if [ -n "$tls_folder" ]; then
    set -- --cacert "$tls_folder/ca.pem" --cert "$tls_folder/cert.pem" \
      --key "$tls_folder/key.pem" "$@"
  fi
  curl -q --noproxy '*' -sS -m "$limit_sec" "$@"
}

# print_versions URL: prints the member's etcd version and the cluster version, such as
# `3.5.35 3.5.0`. Prints nothing if the member does not respond, or if the cluster has not agreed on
# a version yet.
print_versions() {
  local response
  response=$(run_curl 3 -f "$1/version" 2>/dev/null) || return 0
  echo "$response" | sed -n 's/.*"etcdserver":"\([0-9.]*\)".*"etcdcluster":"\([0-9.]*\)".*/\1 \2/p'
}
