# shellcheck source-path=components/container/volume
# Fails if the engine already has a volume with the wanted name that belongs to another owner. The
# script changes nothing.
#
# Variables:
#   NAME       the name of the new volume
#   OWNER      the owner mark of this environment, as project/stack
#   CREATOR    the owner mark on the volume in the state, if the stack has had another name since
#   CONTAINER  the name of the container that mounts the volume
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/text.sh

SUBJECT="volume ${NAME:?}"

check() {
  local format='{{index .Labels "dockernet.project"}}/{{index .Labels "dockernet.stack"}}' mark
  [ "$VERB" = up ] || return 0
  # Pulumi's Docker provider works without the docker command, so skip checking the volume's owner
  # if that command is not installed.
  if ! has_program docker; then
    echo "$SUBJECT: not checked for another owner, because the program docker is missing"
    return
  fi
  mark=$(inspect_object volume "$NAME" "$format") || exit
  [ -n "$mark" ] || return 0 # The engine has no such volume.
  # Volumes that earlier dockernet releases created have no owner labels. Accept such a volume if
  # the container that it is meant for (CONTAINER) already mounts it.
  if [ "$mark" = / ] && is_mounted_by "${CONTAINER:?}"; then return; fi
  [ "$mark" != "${CREATOR-}" ] || return 0
  must_own "$mark" "docker volume rm $NAME; the volume may be the only copy of its data"
}

up() { :; }
down() { :; }

# is_mounted_by CONTAINER
is_mounted_by() {
  local containers
  containers=$(ask_engine ps --all --filter "volume=$NAME" --format '{{.Names}}') || exit
  has_line "$containers" "$1"
}
