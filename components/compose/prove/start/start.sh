# shellcheck source-path=components/compose/prove/start
# Tries whether this host can start a container on the given networks. Prints the engine's error
# otherwise.
#
# Variables: those of temporary.sh, and
#   OTHER_NETWORKS  the ids of the networks after the first network
#   OVERLAYS        the ids of the overlays among all networks
# The caller defines `create_container`, which creates the container on the first network.
. ../temporary.sh

# Only the start attaches a container to its networks.
start_container() {
  create_container || return
  for network in ${OTHER_NETWORKS?}; do
    engine network connect "$network" "$CONTAINER" || return
  done
  engine start "$CONTAINER"
}

start_with_retry() {
  error=$(start_container 2>&1 >/dev/null) && return
  status=$?
  if ! may_be_lost_race "$error"; then
    printf '%s\n' "$error"
    return "$status"
  fi
  remove_container
  start_container >/dev/null
}

try_start() {
  # shellcheck disable=SC2064,SC2086 # a list of ids
  trap "clean_up ${OVERLAYS?}" EXIT
  trap 'exit 1' HUP INT PIPE TERM
  remove_container
  if make_image && start_with_retry; then
    echo "<dockernet:start> passed"
  elif [ "$?" = 124 ]; then
    echo "the engine has not answered in time"
  fi
}
