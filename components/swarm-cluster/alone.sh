# shellcheck shell=sh
# Functions for the managers of a swarm that has lost its quorum for good. Each prints `copy FOLDER`,
# the location of a backup of the manager's old data.
#   go_alone    makes this manager the only manager, and keeps the services and networks
#   step_aside  makes another surviving manager leave the swarm before that
#
# Variables:
#   ADDRESS, DATA_ADDRESS  as in node.sh
# shellcheck source=components/swarm-cluster/membership.sh
. ./membership.sh
# shellcheck source=components/container/repair.sh
. ../container/repair.sh

# copy_data TO: copies the manager's swarm data to the folder TO while the engine is running. This
# is safe because a manager without a quorum writes nothing but its election votes. Symlinks are
# followed, because a copied link would lead to the data that is about to change.
copy_data() {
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

has_quorum() { said=$(engine node ls --quiet 2>&1); }

require_lone_manager() {
  [ "$(info '{{.Swarm.ControlAvailable}}')" = true ] || refuse "this host is not a swarm manager"
  if has_quorum; then refuse "its managers have a quorum, so it stays one of them"; fi
  case $said in
  *leader* | *deadline*) ;;
  *) refuse "cannot determine whether its managers have a quorum: $(echo "$said" | tail -n 1)" ;;
  esac
}

# force_new_cluster COPY: makes this node the only manager of its swarm. COPY is the folder with a
# backup of the swarm's data, and is used only in the error message.
force_new_cluster() {
  # Do not print the output of a successful `docker swarm init`, because it contains a join token.
  said=$(engine swarm init --force-new-cluster --advertise-addr "${ADDRESS:?}" --data-path-addr "${DATA_ADDRESS:?}" 2>&1) ||
    refuse "it could not become the only manager (its old data is in $1): $(echo "$said" | tail -n 1)"
  await 30 has_quorum || :
}

# restart_attached: restarts the standalone containers on the swarm's networks. Nodes that join
# after `docker swarm init --force-new-cluster` learn about all service tasks, but only about the
# standalone containers that were started after that command.
restart_attached() {
  progress="it is now the only manager (its old data is in $copy)"
  attached=$(list_attached) ||
    refuse "$progress, but cannot list its containers. On that host, restart the containers on the swarm's networks"
  failed=
  for container in $(echo "$attached" | sort -u); do
    attach restart "$container" || failed="$failed $container"
  done
  [ -z "$failed" ] || refuse "$progress, but containers did not restart. On that host, run: docker restart$failed"
}

list_attached() {
  networks=$(engine network ls --quiet --filter scope=swarm) || return
  for network in $networks; do
    engine ps --filter "network=$network" --filter is-task=false --format '{{.Names}}' || return
  done
}

copy_without_quorum() {
  as_root
  require_lone_manager
  copy=$STATE/before-$(date -u +%Y-%m-%dT%H-%M-%SZ)
  copy_data "$copy"
}

go_alone() {
  copy_without_quorum
  force_new_cluster "$copy"
  restart_attached
  echo "copy $copy"
}

# A manager that stayed until after go_alone could join the new quorum and then stop, which would
# end that quorum too.
step_aside() {
  copy_without_quorum
  leave
  # Until an engine restarts, its containers stay attached to the former overlays.
  if systemctl --quiet is-active docker.service 2>/dev/null; then
    systemctl restart docker.service ||
      refuse "it has left the swarm (its old data is in $copy), but the engine did not restart. On that host, run: systemctl restart docker.service"
  fi
  echo "copy $copy"
}
