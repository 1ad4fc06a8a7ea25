# shellcheck shell=sh
# Starts a practice node unless it runs, waits until it is ready (answers.sh), and prints its
# engine's version and the id of the disk that has etcd's data. Variables: those of answers.sh;
# CONTAINER; WITHIN (seconds); ID, the container's id, which runs this script again for another
# container; TO_VOLUME, the text of toVolume.sh.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/practice-node/answers.sh
. ./answers.sh

NODE=${CONTAINER:?}
SUBJECT="node $NODE"

check() { :; }

# The engine restarts a node that exits, but the cause of the exit remains.
ended() { [ "$(docker inspect --format '{{.State.Running}} {{.RestartCount}}' "$CONTAINER")" != "true 0" ]; }

# The log is the console, with systemd's messages and those before systemd.
last_lines() { docker logs --tail 20 "$CONTAINER"; }

# Sets `found` to the state of its container.
look_up() { engine_has container "${ID:?}" '{{.State.Status}}' || refuse "its container is gone; pulumi up --refresh creates it again"; }

# An engine with a cluster store waits for a quorum of etcd, whose members are repaired only once
# their nodes are ready. So the script of the store waits for that engine (engine.sh), and this one
# only for sshd.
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
