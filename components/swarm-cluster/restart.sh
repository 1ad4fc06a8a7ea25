# shellcheck shell=sh
# Restarts the engine of a swarm node. The including script must include prelude.sh.
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/host-script/engineRestart.sh
. ../host-script/engineRestart.sh

# restart_with_containers REASON: the containers stop, because live-restore excludes Swarm mode.
restart_with_containers() {
  systemctl --quiet is-active docker.service 2>/dev/null || refuse "$1; restart the engine, then try again"
  echo "restarting Docker and its containers, because $1" >&2
  lock_engine_for_restart
  engine_says ps --format '{{.ID}} {{.Label "com.docker.swarm.task.id"}}'
  # The swarm replaces the containers of its tasks by itself.
  standalone_containers=$(echo "${found?}" | awk 'NF == 1 { print $1 }')
  restart_docker_service || refuse "the engine did not restart; journalctl -u docker.service says why"
  start_containers "$standalone_containers"
}
