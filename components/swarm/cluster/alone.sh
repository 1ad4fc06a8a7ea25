# shellcheck source-path=components/swarm/cluster
# Functions for the managers of a swarm that has lost its quorum for good. Each prints
# `copy FOLDER`, the location of a backup of the manager's old data.
#   become_only_manager  makes this manager the only manager, and keeps the services and networks
#   leave_with_backup    makes another surviving manager leave the swarm before that
#
# Variables:
#   ADDRESS, DATA_ADDRESS  as in node.sh
. ./membership.sh
. ./dockerService.sh
. ../../host/library/engineObjects.sh
. ../../container/watch/repair.sh

become_only_manager() {
  back_up_without_quorum # Sets backup_folder.
  force_new_cluster "$backup_folder"
  restart_attached_containers "$backup_folder"
  echo "copy $backup_folder"
}

# A manager that stayed until after become_only_manager could join the new quorum and then stop,
# which would end that quorum too.
leave_with_backup() {
  local can_restart=no
  if is_engine_run_by_systemd; then can_restart=yes; fi
  back_up_without_quorum # Sets backup_folder.
  leave_swarm
  # Until an engine restarts, its containers stay attached to the former overlays.
  if [ "$can_restart" = yes ]; then
    systemctl restart docker.service ||
      refuse "it has left the swarm (its old data is in $backup_folder), but the engine did not restart. On that host, run: systemctl restart docker.service"
  fi
  echo "copy $backup_folder"
}

# Refuses unless this host is a manager without a quorum. Sets backup_folder to a new copy of the
# manager's data.
back_up_without_quorum() {
  local now
  as_root
  check_is_manager
  check_quorum_is_lost
  now=$(date -u +%Y-%m-%dT%H-%M-%SZ) || exit
  backup_folder=$STATE/before-$now
  copy_swarm_data "$backup_folder"
}

check_is_manager() {
  local is_manager
  [ -n "$ENGINE_DATA" ] || refuse "it does not answer; start it first"
  is_manager=$(print_docker_info '{{.Swarm.ControlAvailable}}') ||
    refuse "it does not answer; start it first"
  [ "$is_manager" = true ] || refuse "this host is not a swarm manager"
}

check_quorum_is_lost() {
  local messages
  if messages=$(ask_quorum 2>&1); then
    refuse "its managers have a quorum, so it stays one of them"
  fi
  case $messages in
  *leader* | *deadline*) ;;
  *) refuse "cannot determine whether its managers have a quorum: ${messages##*"$NEWLINE"}" ;;
  esac
}

# Sends a request that only a manager with a quorum can answer.
ask_quorum() { run_docker node ls --quiet; }

# copy_swarm_data TO: copies the manager's swarm data to the folder TO while the engine is running.
# This is safe because a manager without a quorum writes nothing but its election votes. Symlinks
# are followed, because a copied link would lead to the data that is about to change.
copy_swarm_data() {
  for _ in 1 2 3 4 5; do
    rm -rf "$1"
    if ! (umask 077 && cp -aL "$SWARM_DATA" "$1"); then
      rm -rf "$1"
      refuse "its data could not be copied to $1, and was left unchanged. Make room on that disk, or fix the error above, and try again"
    fi
    if diff -rq "$SWARM_DATA" "$1" >/dev/null 2>&1; then return; fi
  done
  rm -rf "$1"
  refuse "its data changes while it is copied to $1; stop the engine and copy $SWARM_DATA by hand"
}

# force_new_cluster BACKUP_FOLDER: makes this node the only manager of its swarm. The folder is used
# only in the error message.
force_new_cluster() {
  local messages
  # Do not print the output of a successful `docker swarm init`, because it contains a join token.
  messages=$(run_docker swarm init --force-new-cluster \
    --advertise-addr "${ADDRESS:?}" --data-path-addr "${DATA_ADDRESS:?}" 2>&1) ||
    refuse "it could not become the only manager (its old data is in $1): ${messages##*"$NEWLINE"}"
  await 30 ask_quorum >/dev/null 2>&1 || :
}

# restart_attached_containers BACKUP_FOLDER: restarts the standalone containers on the swarm's
# networks. Nodes that join after `docker swarm init --force-new-cluster` learn about all service
# tasks, but only about the standalone containers that were started after that command.
restart_attached_containers() {
  local progress="it is now the only manager (its old data is in $1)"
  local containers container failed_containers=
  containers=$(list_running_attached_containers) ||
    refuse "$progress, but cannot list its containers. On that host, restart the containers on the swarm's networks"
  for container in $containers; do
    # attach runs `docker restart`, and tries again if the container misses its network.
    if attach restart "$container"; then continue; fi
    is_container_gone "$container" || failed_containers="$failed_containers $container"
  done
  # On a busy host, Docker may finish leaving the old swarm only after it has started the new swarm.
  # The engine then attaches no container until it restarts.
  [ -z "$failed_containers" ] ||
    refuse "$progress, but containers did not restart. On that host, run: docker restart$failed_containers${NEWLINE}If that fails too, run systemctl restart docker.service first, which restarts all containers there"
}

# False also if the engine does not answer.
is_container_gone() {
  local answer
  answer=$(try_on_object container "$1" container inspect --format exists) || return 1
  [ -z "$answer" ]
}

# Prints each name once, even if the container is on several networks.
list_running_attached_containers() {
  local networks network names all_names=
  networks=$(run_docker network ls --quiet --filter scope=swarm) || return
  for network in $networks; do
    names=$(run_docker ps --filter "network=$network" --filter is-task=false \
      --format '{{.Names}}') || return
    all_names=$all_names$names$NEWLINE
  done
  printf %s "$all_names" | sort -u
}
