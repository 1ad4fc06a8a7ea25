# shellcheck shell=sh
# An image that was sent to this host's engine (send.sh). Variables: IMAGE, its id here.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/host-script/engineInUse.sh
. ../host-script/engineInUse.sh

SUBJECT="image ${IMAGE:?}"
eval "$ENGINE_IN_USE"

check() { docker image inspect "$IMAGE" >/dev/null || refuse "it was sent, and is not on this engine"; }

up() { echo "$IMAGE"; }

# An image is sent without a name, so one with a name is the host's own. One that a container uses
# is kept, too.
down() {
  if engine_has image "$IMAGE" '{{len .RepoTags}} {{len .RepoDigests}}' && [ "$found" = "0 0" ]; then
    docker image rm "$IMAGE" >/dev/null 2>&1 || :
  fi
}
