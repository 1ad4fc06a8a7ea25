# shellcheck source-path=components/swarm/cluster
# Restarts the engine of a swarm node. The including script must include prelude.sh.
. ../../host/library/engineObjects.sh
. ../../host/library/engineRestart.sh
. ./dockerService.sh

# restart_with_containers REASON: the containers stop, because live-restore excludes Swarm mode.
restart_with_containers() {
  local standalone_containers
  is_engine_run_by_systemd || refuse "$1; restart the engine, then try again"
  echo "restarting Docker and its containers, because $1" >&2
  lock_engine_for_restart
  # The swarm replaces the containers of its tasks by itself.
  standalone_containers=$(list_standalone_containers) || exit
  restart_docker_service ||
    refuse "the engine did not restart; journalctl -u docker.service says why"
  start_containers "$standalone_containers"
}

# Prints the ids of the running containers that belong to no task of a swarm.
list_standalone_containers() {
  local containers
  containers=$(ask_engine ps --format '{{.ID}} {{.Label "com.docker.swarm.task.id"}}') || return
  echo "$containers" | awk 'NF == 1 { print $1 }'
}
