# shellcheck source-path=components/container/linked
# Runs a container with a legacy link to another container on the default bridge (docker-run(1),
# --link). up prints the id of the container.
#
# Variables:
#   NAME       the container's name
#   HOST_NAME  the container's hostname
#   IMAGE      the id of the container's image
#   TARGET     the id of the container to link to
#   ALIAS      the hostname under which the container resolves the target
#   LABELS     the container's labels, one key=value per line
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/text.sh

SUBJECT="container ${NAME:?}"

check() {
  has_program docker || refuse "a link needs the docker command, which is missing on this host"
  # up also names engine_version in an error.
  engine_version=$(docker version --format '{{.Server.Version}}') ||
    refuse "no Docker engine answers"
  check_link_support
  if object_exists container "$NAME"; then check_container_owner; fi
}

up() {
  if is_container_current; then
    resume_container
  else
    down
    create_container
  fi
}

holds() {
  read_container
  [ -n "$container_id" ] || lost "it is missing"
  if [ "$container_id" != "$PULUMI_COMMAND_STDOUT" ]; then
    check_container_owner
    lost "it was recreated"
  fi
  [ "$container_status" = running ] || drifted "it is $container_status"
  [ -n "$container_network" ] || drifted "it is not on the network bridge"
}

down() {
  has_our_container || return 0
  docker stop "$NAME" >/dev/null
  docker rm --force "$NAME" >/dev/null
}

# Docker 30 removed legacy links. An engine version that is not a number passes this check, and
# create_container then verifies that the engine really created the link.
check_link_support() {
  local major
  major=$(echo "$engine_version" | sed -n 's/^v\{0,1\}\([0-9]\{1,\}\)\..*/\1/p') || exit
  [ "${major:-0}" -lt 30 ] ||
    refuse "Docker engine $engine_version has no links on the default bridge (removed in 30.0); use a user-defined network"
}

check_container_owner() { has_our_container || refuse_foreign_object container "$NAME"; }

# Succeeds if the container exists and has all the labels in LABELS.
has_our_container() {
  local label matching_id
  set -- --filter "name=^/$NAME\$"
  while read -r label; do set -- "$@" --filter "label=$label"; done <<EOT
${LABELS:?}
EOT
  matching_id=$(ask_engine ps --all --quiet "$@") || exit
  [ -n "$matching_id" ]
}

# Succeeds if the existing container matches the variables. A link records only the name of its
# target, so the container must also be newer than the target, which may have been recreated.
is_container_current() { has_our_container && has_wanted_settings && is_newer_than_target; }

has_wanted_settings() {
  local format='{{.Image}} {{.Config.Hostname}} {{.HostConfig.Links}}'
  local target_name image_id settings
  target_name=$(inspect_object container "${TARGET:?}" '{{.Name}}') || exit
  [ -n "$target_name" ] || return 1
  image_id=$(inspect_object image "${IMAGE:?}" '{{.Id}}') || exit
  [ -n "$image_id" ] || return 1
  settings=$(inspect_object container "$NAME" "$format") || exit
  [ "$settings" = "$image_id ${HOST_NAME:?} [$target_name:/$NAME/${ALIAS:?}]" ]
}

is_newer_than_target() {
  local newer_names
  # Docker ignores the filter since= when it is combined with name=.
  newer_names=$(ask_engine ps --all --filter "since=$TARGET" --format '{{.Names}}') || exit
  has_line "$newer_names" "$NAME"
}

# Sets container_id and container_status, to nothing if the container does not exist. Sets
# container_network to `bridge` if the container is on the default bridge.
read_container() {
  local network_format='{{if index .NetworkSettings.Networks "bridge"}} bridge{{end}}' fields
  fields=$(inspect_object container "$NAME" "{{.Id}} {{.State.Status}}$network_format") || exit
  read -r container_id container_status container_network <<EOT
$fields
EOT
}

# Unpauses, reconnects and starts the container as needed, and prints its id.
resume_container() {
  local error
  read_container
  [ -n "$container_id" ] || refuse "it was removed during the update; try again"
  [ "$container_status" != paused ] || docker unpause "$container_id" >/dev/null
  if [ -z "$container_network" ]; then
    # Docker sets up a legacy link (--link) only when the container starts, so stop the container
    # before reconnecting it to the default bridge.
    docker stop "$container_id" >/dev/null
    docker network connect bridge "$container_id"
  fi
  error=$(docker start "$container_id" 2>&1) ||
    refuse "it does not start: ${error%%"$NEWLINE"*}; pulumi up --refresh starts a stopped target"
  echo "$container_id"
}

# Prints the id of the new container.
create_container() {
  local link_count
  echo "$LABELS" | docker run --detach --name "$NAME" --hostname "${HOST_NAME:?}" \
    --link "${TARGET:?}:${ALIAS:?}" --label-file /dev/stdin --restart unless-stopped --init \
    --cap-drop ALL --security-opt no-new-privileges "${IMAGE:?}"
  link_count=$(ask_engine container inspect --format '{{len .HostConfig.Links}}' "$NAME") || exit
  [ "$link_count" -gt 0 ] ||
    refuse "Docker engine $engine_version made it without its link (links were removed in 30.0); use a user-defined network"
}
