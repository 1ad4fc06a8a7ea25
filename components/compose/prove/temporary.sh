# shellcheck source-path=components/compose/prove
# Handles a temporary container that joins the project's networks.
#
# Variables: BORROWED (see borrow.sh), and
#   CONTAINER   the container's name
#   ENGINE_SEC  the time limit of a docker command
#   SLOWNESS    the factor for time limits
. ../../internal/shell/path.sh
. ./borrow.sh
. ../../swarm/cluster/await.sh

engine() { timeout "$((${ENGINE_SEC:?} * ${SLOWNESS:?}))" docker "$@"; }

remove_container() { engine rm --force "${CONTAINER:?}" >/dev/null 2>&1; }

# may_be_lost_race ERROR: a busy engine can lose a race as it joins an overlay.
may_be_lost_race() {
  case $1 in
  *"attaching to network failed"* | *"network "*" not found"*) return 0 ;;
  *) return 1 ;;
  esac
}

# is_settled OVERLAY: an engine dismantles an overlay after its last container, and a service that
# starts meanwhile fails to attach. The last endpoint to go is the engine's own.
is_settled() {
  endpoint_count=$(engine network inspect --format '{{len .Containers}}' "$1" 2>/dev/null)
  [ "$endpoint_count" != 1 ]
}

# clean_up [OVERLAY...]
clean_up() {
  remove_container
  remove_image
  for overlay; do
    await "$((3 * SLOWNESS))" is_settled "$overlay"
  done
}
