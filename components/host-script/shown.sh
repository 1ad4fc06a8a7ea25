# shellcheck shell=sh
# shown_store: prints the cluster store of this host's engine and what it advertises there, or nothing without a store. It reads the
# engine's own answer, since docker commands from 24.0 on leave both out. Fails if the engine does not answer.
shown_store() {
  told_within=${LOOK_SEC:-$((20 * ${SLOWNESS:-1}))}
  # Exit code 124 is a timeout. An engine that hangs is not asked for its version as well.
  told=$(printf 'GET /info HTTP/1.0\r\n\r\n' | timeout "$told_within" docker system dial-stdio 2>/dev/null) || [ $? -ne 124 ] || return
  case $told in
  *'"ServerVersion":'*) echo "$told" | sed -n 's/.*"ClusterStore":"\([^"]*\)","ClusterAdvertise":"\([^"]*\)".*/\1 \2/p' ;;
  # Engines from 23.0 on have no stores, and may cancel the request when its input ends.
  *) is_too_new_for_stores "$told_within" ;;
  esac
}

# is_too_new_for_stores SEC: false also if the engine does not answer within SEC.
is_too_new_for_stores() {
  timeout "$1" docker version --format '{{.Server.Version}}' 2>/dev/null </dev/null | awk -F . '$1 + 0 > 20' | grep -q .
}
