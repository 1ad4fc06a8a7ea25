# shellcheck shell=sh
# Runs after each start of an engine in a swarm (reattachUnit.sh). The engine tries only once, for 20 s, to attach a container with a
# restart policy to the swarm's networks. This starts those for which that has failed (docs/internals/design.md).
# The arguments are filters for docker ps.
# shellcheck source=components/shell/path.sh
. ../shell/path.sh

# The engine's errors if the managers did not take its request, and if the network was not ready in time after they did.
NOT_TAKEN="Could not attach to network"
NOT_READY="attaching to network failed"
# The engine's error if its swarm node does not run, as on a locked manager.
NO_NODE="invalid cluster node"
ATTEMPTS=20
PAUSE_SEC=5

# failure_of CONTAINER: prints why it did not start, if it is stopped and has a restart policy.
failure_of() {
  docker container inspect --format '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}} {{.State.Error}}' "$1" |
    sed -En 's/^exited (always|unless-stopped|on-failure) //p'
}

# A person may unlock a manager hours later, and the other managers of the quorum later still.
await_unlock() {
  while docker info --format '{{.Swarm.LocalNodeState}}' | grep -Eqx 'locked|pending'; do sleep "$PAUSE_SEC"; done
}

reattach() {
  stale=
  attempts=0
  while [ "$attempts" -lt "$ATTEMPTS" ]; do
    case $(failure_of "$1") in
    "") return ;;
    # The managers may be away for any time, so these two failures are not counted.
    *"$NOT_TAKEN"*deadline*) ;;
    *"$NOT_READY"*) stale=yes ;;
    *"$NO_NODE"*)
      await_unlock
      attempts=$((attempts + 1))
      ;;
    *) attempts=$((attempts + 1)) ;;
    esac
    # The engine keeps a request that has timed out until the container has run and stopped. Until then it does not ask the managers
    # again, and picks an address that another host may use.
    if docker start "$1" && { [ -z "$stale" ] || docker restart "$1"; }; then return; fi
    sleep "$PAUSE_SEC"
  done
  echo "container $1 did not start in $ATTEMPTS attempts" >&2
}

stopped=$(docker ps --all --quiet --filter status=exited "$@") || exit
for container in $stopped; do
  case $(failure_of "$container") in
  *"$NOT_TAKEN"* | *"$NOT_READY"* | *"$NO_NODE"*) reattach "$container" & ;;
  esac
done
wait
