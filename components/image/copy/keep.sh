# shellcheck source-path=components/image/copy
# Tracks an image that send.sh has sent to this host's engine, so that a destroy removes the image.
#
# Variables:
#   IMAGE  the image's id on this host's engine
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/engineInUse.sh

SUBJECT="image ${IMAGE:?}"
block_engine_restarts

check() { object_exists image "$IMAGE" || refuse "it was sent, and is not on this engine"; }

up() { echo "$IMAGE"; }

# Removes the image, unless the image has a name or a container uses it. Images are sent without a
# name, so an image with a name belongs to the host's owner.
down() {
  local name_counts
  name_counts=$(inspect_object image "$IMAGE" '{{len .RepoTags}} {{len .RepoDigests}}') || exit
  [ "$name_counts" = "0 0" ] || return 0
  docker image rm "$IMAGE" >/dev/null 2>&1 || : # The engine refuses if the image is in use.
}
