# shellcheck shell=sh
# shown_store: prints the cluster store of this host's engine and what it advertises there, or nothing without a store. It reads the
# engine's own answer, since docker commands from 24.0 on leave both out.
shown_store() {
  told=$(printf 'GET /info HTTP/1.0\r\n\r\n' | timeout "${LOOK_SEC:-$((20 * ${SLOWNESS:-1}))}" docker system dial-stdio 2>/dev/null) || return
  case $told in *'"ServerVersion":'*) ;; *) return 1 ;; esac
  echo "$told" | sed -n 's/.*"ClusterStore":"\([^"]*\)","ClusterAdvertise":"\([^"]*\)".*/\1 \2/p'
}
