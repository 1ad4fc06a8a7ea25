# shellcheck source-path=components/practice/node
# Starts a practice node if it is not running, and waits until the node is ready (answers.sh). Then
# prints the version of the node's engine, and the id of the disk that holds etcd's data.
#
# Variables, in addition to those of answers.sh:
#   CONTAINER  the name of the node's container
#   ID         the container's id; a recreated container has a new id, which reruns this script
#   WITHIN     the time limit for the node to become ready, in seconds
#   TO_VOLUME  the text of toVolume.sh, which is run inside the node
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ./answers.sh

NODE=${CONTAINER:?}
SUBJECT="node $NODE"

# Shell code that runs inside the node, and succeeds if the node's engine has a cluster store.
HAS_STORE='[ -e /etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf ]'

check() { :; }

# An engine with a cluster store does not respond until etcd has a quorum, and etcd members are
# repaired only after their nodes are ready. To avoid a deadlock, up waits only for sshd on a node
# with a cluster store. The cluster store's script (engine.sh) waits for the engine later.
up() {
  resume_container
  if [ "$VERB" = update ] && has_cluster_store; then
    await_sshd
    print_dockerd_version
  else
    await_engine "${WITHIN:?}" 3 # Also prints the engine's version.
  fi
  echo "${TO_VOLUME:?}" | docker exec --interactive --env "DISK=$ID" "$ID" sh -seu
}

holds() {
  local status jobs
  if has_started; then return; fi
  status=$(print_container_status) || exit
  [ "$status" = running ] || drifted "it is $status"
  # has_started is also false after a failure of docker, which says nothing about the node.
  jobs=$(list_start_jobs) || refuse_unanswered "$jobs"
  [ -z "$jobs" ] || drifted "it is starting"
}

down() { :; }

resume_container() {
  local status
  status=$(print_container_status) || exit
  case $status in
  paused) docker unpause "$ID" >/dev/null ;;
  exited | created) docker start "$ID" >/dev/null ;;
  esac
}

# Prints the status of the node's container, such as running or exited.
print_container_status() {
  local status
  status=$(inspect_object container "${ID:?}" '{{.State.Status}}') || exit
  [ -n "$status" ] || refuse "its container is gone; pulumi up --refresh creates it again"
  echo "$status"
}

# False also if the node has stopped again, which await_engine then reports with the node's log.
has_cluster_store() { docker exec "$ID" sh -c "$HAS_STORE" 2>/dev/null; }

await_sshd() {
  local start_sec now_sec
  start_sec=$(date +%s) || exit
  until has_started; do
    if ended; then fail "ended while it was starting"; fi
    now_sec=$(date +%s) || exit
    [ "$((now_sec - start_sec))" -lt "${WITHIN:?}" ] || fail "was not ready within $WITHIN s"
    sleep 0.5
  done
}

has_started() {
  local jobs
  jobs=$(list_start_jobs) || return
  [ -z "$jobs" ]
}

# Prints systemd's pending jobs for sshd, and for an engine without a cluster store. Prints
# `booting` while systemd does not answer yet. If docker fails, prints its error and fails.
list_start_jobs() {
  local units="ssh.service \$($HAS_STORE || echo docker.service)"
  try_engine exec "$ID" sh -c "systemctl list-jobs --no-legend $units || echo booting"
}

print_dockerd_version() {
  local banner
  banner=$(docker exec "$ID" dockerd --version) || exit
  banner=${banner#Docker version }
  echo "${banner%%,*}"
}

# For answers.sh: succeeds if the node's container has stopped or was restarted. The engine restarts
# a node that exits, but the cause of the exit remains, so a restart counts as a failure.
ended() {
  local state
  state=$(inspect_object container "$CONTAINER" '{{.State.Running}} {{.RestartCount}}') || exit
  [ "$state" != "true 0" ]
}

# For answers.sh: prints the end of the container's log. The log is the node's console, which has
# the messages of the entrypoint and of systemd.
last_lines() { docker logs --tail 20 "$CONTAINER"; }
