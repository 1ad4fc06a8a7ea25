# Adds localhost and the address of a remote Docker engine to the user's no_proxy list. Downloads
# still use the user's proxy. Without these entries, the Pulumi SDK would try to reach the local
# Pulumi CLI through the proxy, and fail with the gRPC error "14 UNAVAILABLE".

# without_proxy LIST HOST...: prints the comma-separated LIST with each missing HOST appended.
without_proxy() {
  list=$1
  shift
  for host; do
    case ",$list," in
    *",$host,"* | ",*,") ;;
    *) list=${list:+$list,}$host ;;
    esac
  done
  echo "$list"
}

engine_host() {
  case ${DOCKER_HOST:-} in
  tcp://* | http://* | https://*) echo "${DOCKER_HOST#*://}" | sed 's|/.*||; s/:[0-9]*$//' ;;
  esac
}

# Set both the lowercase and the uppercase proxy variables, because programs differ in which
# spelling they read. Also copy ALL_PROXY into them, because npm, Go and Node.js ignore ALL_PROXY.
https_proxy=${https_proxy:-${HTTPS_PROXY:-${all_proxy:-${ALL_PROXY:-}}}}
http_proxy=${http_proxy:-${HTTP_PROXY:-${all_proxy:-${ALL_PROXY:-}}}}
HTTPS_PROXY=$https_proxy
HTTP_PROXY=$http_proxy
[ -z "$https_proxy" ] || export https_proxy HTTPS_PROXY
[ -z "$http_proxy" ] || export http_proxy HTTP_PROXY
if [ -n "$https_proxy$http_proxy${grpc_proxy:-}" ]; then
  # shellcheck disable=SC2046 # no word where there is no such engine
  no_proxy=$(without_proxy "${no_proxy:-}${NO_PROXY:+,$NO_PROXY}" localhost 127.0.0.1 ::1 $(engine_host))
  NO_PROXY=$no_proxy
  no_grpc_proxy=${no_grpc_proxy:+$no_grpc_proxy,}$no_proxy
  # Disable Node.js's proxy support. dockernet's commands fetch only the labs' web pages, which must
  # be reached directly.
  NODE_USE_ENV_PROXY=0
  export no_proxy NO_PROXY no_grpc_proxy NODE_USE_ENV_PROXY
fi
