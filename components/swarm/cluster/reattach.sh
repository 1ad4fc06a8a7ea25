# shellcheck source-path=components/swarm/cluster
# Runs after each start of an engine in a swarm (reattachUnit.sh). The engine tries only once, for
# 20 s, to attach a container with a restart policy to the swarm's networks. This script starts the
# containers for which that attempt has failed (docs/internals/design.md).
#
# The arguments are filters for docker ps.
. ../../internal/shell/path.sh

# The engine's error if the managers did not take its request.
NOT_TAKEN="Could not attach to network"
# The engine's error if the managers took its request, and the network was not ready in time.
NOT_READY="attaching to network failed"
# The engine's error if its swarm node does not run, as on a locked manager.
NO_NODE="invalid cluster node"
ATTEMPTS=20
PAUSE_SEC=5

# reattach_containers [FILTER...]
reattach_containers() {
  local stopped_containers container error
  stopped_containers=$(docker ps --all --quiet --filter status=exited "$@") || exit
  for container in $stopped_containers; do
    # The container may have been removed since. Docker's message goes to the journal.
    error=$(print_start_error "$container") || continue
    case $error in
    *"$NOT_TAKEN"* | *"$NOT_READY"* | *"$NO_NODE"*) reattach_container "$container" & ;;
    esac
  done
  wait
}

# print_start_error CONTAINER: prints why the container did not start, if the container is stopped
# and has a restart policy.
print_start_error() {
  local format='{{.State.Status}} {{.HostConfig.RestartPolicy.Name}} {{.State.Error}}'
  local description
  description=$(docker container inspect --format "$format" "$1") || return
  echo "$description" | sed -En 's/^exited (always|unless-stopped|on-failure) //p'
}

# reattach_container CONTAINER
reattach_container() {
  local error has_stale_request=no attempts=0
  while [ "$attempts" -lt "$ATTEMPTS" ]; do
    error=$(print_start_error "$1") || return
    case $error in
    "") return ;;
    # The managers may be away for any time, so these two failures are not counted.
    *"$NOT_TAKEN"*deadline*) ;;
    *"$NOT_READY"*) has_stale_request=yes ;;
    *"$NO_NODE"*)
      await_unlock
      attempts=$((attempts + 1))
      ;;
    *) attempts=$((attempts + 1)) ;;
    esac
    if start_container "$1" "$has_stale_request"; then return; fi
    sleep "$PAUSE_SEC"
  done
  echo "container $1 did not start in $ATTEMPTS attempts" >&2
}

# A person may unlock a manager hours later, and the other managers of the quorum later still.
await_unlock() {
  local state
  while state=$(docker info --format '{{.Swarm.LocalNodeState}}'); do
    case $state in
    locked | pending) sleep "$PAUSE_SEC" ;;
    *) return ;;
    esac
  done
}

# start_container CONTAINER HAS_STALE_REQUEST
start_container() {
  docker start "$1" || return
  # The engine keeps a request that has timed out until the container has run and stopped. Until
  # then the engine does not ask the managers again, and picks an address that another host may use.
  if [ "$2" = yes ]; then docker restart "$1"; fi
}

reattach_containers "$@"
