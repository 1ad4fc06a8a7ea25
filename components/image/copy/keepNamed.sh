# shellcheck source-path=components/image/copy
# Names an image that send.sh has sent to this host's engine.
#
# Variables, in addition to those of names.sh:
#   IMAGE  the image's id on this host's engine
. ../on-host/names.sh

check() {
  block_engine_restarts
  object_exists image "${IMAGE:?}" || refuse "it was sent, and is not on this engine"
}

up() {
  ask_engine tag "$IMAGE" "${NAME:?}" >/dev/null
  with_name_lock remove_names_except "$NAME" # Removes the names of earlier versions.
  echo "$IMAGE"
}

holds() { has_recorded_image || drifted "its name is missing"; }

down() { remove_image; }
