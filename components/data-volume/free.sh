# shellcheck shell=sh
# Fails if the engine already has a volume with the wanted name that belongs to another owner. The
# script changes nothing.
#
# Variables:
#   NAME       the name of the new volume
#   OWNER      the owner mark of this environment, as project/stack
#   CREATOR    the owner mark on the volume in the state, if the stack has had another name since
#   CONTAINER  the name of the container that mounts the volume
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="volume ${NAME:?}"

check() {
  [ "$VERB" = up ] || return 0
  # Pulumi's Docker provider works without the docker command, so skip checking the volume's owner
  # if that command is not installed.
  if ! command -v docker >/dev/null; then
    echo "$SUBJECT: not checked for another owner, because the program docker is missing"
    return
  fi
  engine_has volume "$NAME" '{{index .Labels "dockernet.project"}}/{{index .Labels "dockernet.stack"}}' || return 0
  mark=$found
  # Volumes that earlier dockernet releases created have no owner labels. Accept such a volume if
  # the container that it is meant for (CONTAINER) already mounts it.
  if [ "$mark" = / ]; then
    engine_says ps --all --filter "volume=$NAME" --format '{{.Names}}'
    if printf '%s\n' "$found" | grep -Fqx "${CONTAINER:?}"; then return; fi
  fi
  [ "$mark" != "${CREATOR-}" ] || return 0
  must_own "$mark" "docker volume rm $NAME; the volume may be the only copy of its data"
}

up() { :; }
down() { :; }
