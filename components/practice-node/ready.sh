# shellcheck shell=sh
# Starts a practice node if it is not running, and waits until the node is ready (answers.sh). Then
# prints the version of the node's engine, and the id of the disk that holds etcd's data.
#
# Variables, in addition to those of answers.sh:
#   CONTAINER  the name of the node's container
#   ID         the container's id; a recreated container has a new id, which reruns this script
#   WITHIN     the time limit for the node to become ready, in seconds
#   TO_VOLUME  the text of toVolume.sh, which is run inside the node
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/practice-node/answers.sh
. ./answers.sh

NODE=${CONTAINER:?}
SUBJECT="node $NODE"

check() { :; }

# ended: succeeds if the node's container has stopped or was restarted. The engine restarts a node
# that exits, but the cause of the exit remains, so a restart counts as a failure.
ended() { [ "$(docker inspect --format '{{.State.Running}} {{.RestartCount}}' "$CONTAINER")" != "true 0" ]; }

# last_lines: prints the end of the container's log. The log is the node's console, which has the
# messages of the entrypoint and of systemd.
last_lines() { docker logs --tail 20 "$CONTAINER"; }

# look_up: sets `found` to the status of the node's container, such as running or exited.
look_up() { engine_has container "${ID:?}" '{{.State.Status}}' || refuse "its container is gone; pulumi up --refresh creates it again"; }

# An engine with a cluster store does not respond until etcd has a quorum, and etcd members are
# repaired only after their nodes are ready. To avoid a deadlock, this script waits only for sshd on
# a node with a cluster store. The cluster store's script (engine.sh) waits for the engine later.
HAS_STORE='[ -e /etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf ]'

has_started() {
  jobs=$(docker exec "$ID" sh -c "systemctl list-jobs --no-legend ssh.service \$($HAS_STORE || echo docker.service)" 2>/dev/null) &&
    [ -z "$jobs" ]
}

await_sshd() {
  deadline=$(($(date +%s) + ${WITHIN:?}))
  until has_started; do
    if ended; then fail "ended while it was starting"; fi
    [ "$(date +%s)" -lt "$deadline" ] || fail "was not ready within $WITHIN s"
    sleep 0.5
  done
  docker exec "$ID" dockerd --version | sed 's/^Docker version //; s/,.*//'
}

up() {
  look_up
  case $found in paused) docker unpause "$ID" ;; exited | created) docker start "$ID" ;; esac >/dev/null
  if [ "$VERB" = update ] && docker exec "$ID" sh -c "$HAS_STORE" 2>/dev/null; then await_sshd; else await_engine "${WITHIN:?}" 3; fi
  printf '%s\n' "${TO_VOLUME:?}" | docker exec --interactive --env "DISK=$ID" "$ID" sh -seu
}

holds() {
  if has_started; then return; fi
  look_up
  [ "$found" != running ] || found=starting
  drifted "it is $found"
}

down() { :; }
