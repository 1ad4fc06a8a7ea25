# shellcheck shell=sh
# Runs a container with a legacy link to another container on the default bridge (docker-run(1),
# --link).
#
# Variables:
#   NAME       the container's name
#   HOST_NAME  the container's hostname
#   IMAGE      the id of the container's image
#   TARGET     the id of the container to link to
#   ALIAS      the hostname under which the container resolves the target
#   LABELS     the container's labels, one key=value per line
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="container ${NAME:?}"

# ours: succeeds if the container exists and has all the labels in LABELS.
ours() {
  set -- --filter "name=^/$NAME\$"
  while read -r label; do set -- "$@" --filter "label=$label"; done <<EOT
${LABELS:?}
EOT
  engine_says ps --all --quiet "$@"
  [ -n "$found" ]
}

check() {
  command -v docker >/dev/null || refuse "a link needs the docker command, which is missing on this host"
  version=$(docker version --format '{{.Server.Version}}') || refuse "no Docker engine answers"
  # Docker 30 removed legacy links. An engine version that is not a number passes this version
  # check; `up` then verifies that the engine really created the link.
  major=$(printf '%s\n' "$version" | sed -n 's/^v\{0,1\}\([0-9]\{1,\}\)\..*/\1/p')
  [ "${major:-0}" -lt 30 ] ||
    refuse "Docker engine $version has no links on the default bridge (removed in 30.0); use a user-defined network"
  if engine_has container "$NAME" '{{.Id}}' && ! ours; then refuse_foreign_object container "$NAME"; fi
}

# current: succeeds if the existing container matches the variables. A link records only the name of
# its target, so the container must also be newer than the target, which may have been recreated.
current() {
  ours || return 1
  engine_has container "${TARGET:?}" '{{.Name}}' || return 1
  link=$found:/$NAME/${ALIAS:?}
  engine_has image "${IMAGE:?}" '{{.Id}}' || return 1
  wanted="$found ${HOST_NAME:?} [$link]"
  engine_has container "$NAME" '{{.Image}} {{.Config.Hostname}} {{.HostConfig.Links}}' || return 1
  [ "$found" = "$wanted" ] || return 1
  # Docker ignores the filter since= when it is combined with name=, so match the name with grep.
  engine_says ps --all --filter "since=$TARGET" --format '{{.Names}}'
  printf '%s\n' "$found" | grep -Fqx "$NAME"
}

# look_up: sets `id` and `status` of the container, and sets `network` to `bridge` if the container
# is on the default bridge. Fails if the container does not exist.
look_up() {
  engine_has container "$NAME" '{{.Id}} {{.State.Status}}{{if index .NetworkSettings.Networks "bridge"}} bridge{{end}}' || return
  read -r id status network <<EOT
$found
EOT
}

resume() {
  look_up
  [ "$status" != paused ] || docker unpause "$id" >/dev/null
  if [ -z "$network" ]; then
    # Docker sets up a legacy link (--link) only when the container starts, so stop the container
    # before reconnecting it to the default bridge.
    docker stop "$id" >/dev/null
    docker network connect bridge "$id"
  fi
  said=$(docker start "$id" 2>&1) || refuse "it does not start: $(echo "$said" | head -n 1); pulumi up --refresh starts a stopped target"
  echo "$id"
}

holds() {
  look_up || lost "it is missing"
  if [ "$id" != "$PULUMI_COMMAND_STDOUT" ]; then
    ours || refuse_foreign_object container "$NAME"
    lost "it was recreated"
  fi
  [ "$status" = running ] || drifted "it is $status"
  [ -n "$network" ] || drifted "it is not on the network bridge"
}

up() {
  if current; then
    resume
    return
  fi
  down
  printf '%s\n' "$LABELS" | docker run --detach --name "$NAME" --hostname "${HOST_NAME:?}" \
    --link "${TARGET:?}:${ALIAS:?}" --label-file /dev/stdin --restart unless-stopped --init \
    --cap-drop ALL --security-opt no-new-privileges "${IMAGE:?}"
  [ "$(docker container inspect --format '{{len .HostConfig.Links}}' "$NAME")" -gt 0 ] ||
    refuse "Docker engine $version made it without its link (links were removed in 30.0); use a user-defined network"
}

down() {
  ours || return 0
  docker stop "$NAME" >/dev/null
  docker rm --force "$NAME" >/dev/null
}
