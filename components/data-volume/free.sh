# shellcheck shell=sh
# Refuses the name of a new volume if the engine has one of another owner. Changes nothing.
# Variables: NAME; OWNER (project/stack); CONTAINER, which mounts it.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="volume ${NAME:?}"

check() {
  [ "$VERB" = up ] || return 0
  # The provider needs no docker command, so a program may run without one.
  if ! command -v docker >/dev/null; then
    echo "$SUBJECT: not checked for another owner, because the program docker is missing"
    return
  fi
  engine_has volume "$NAME" '{{index .Labels "dockernet.project"}}/{{index .Labels "dockernet.stack"}}' || return 0
  mark=$found
  # Volumes of earlier releases have no mark.
  if [ "$mark" = / ]; then
    engine_says ps --all --filter "volume=$NAME" --format '{{.Names}}'
    if printf '%s\n' "$found" | grep -Fqx "${CONTAINER:?}"; then return; fi
  fi
  must_own "$mark" "docker volume rm $NAME"
}

up() { :; }
down() { :; }
