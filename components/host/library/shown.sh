# Reads the cluster store of this host's engine from the engine's API, because docker commands from
# 24.0 on do not show the store.

# Prints the engine's cluster store and the address that the engine advertises there, or nothing if
# the engine has no store. Fails if the engine does not answer.
print_cluster_store() {
  local limit_sec="${LOOK_SEC:-$((20 * ${SLOWNESS:-1}))}"
  local fields='"ClusterStore":"\([^"]*\)","ClusterAdvertise":"\([^"]*\)"'
  local response exit_code=0
  response=$(request_engine_info "$limit_sec") || exit_code=$?
  # After a timeout, do not wait for the engine's version as well.
  [ "$exit_code" -ne 124 ] || return 1
  case $response in
  *'"ServerVersion":'*) echo "$response" | sed -n "s/.*$fields.*/\\1 \\2/p" ;;
  # Engines from 23.0 on have no stores, and may cancel the request when its input ends.
  *) is_too_new_for_stores "$limit_sec" ;;
  esac
}

# request_engine_info SEC
request_engine_info() {
  printf 'GET /info HTTP/1.0\r\n\r\n' | timeout "$1" docker system dial-stdio 2>/dev/null
}

# is_too_new_for_stores SEC: false also if the engine does not answer within SEC.
is_too_new_for_stores() {
  local version
  version=$(timeout "$1" docker version --format '{{.Server.Version}}' 2>/dev/null </dev/null) ||
    return 1
  [ "${version%%.*}" -gt 20 ] 2>/dev/null
}
