# shellcheck shell=sh
# Names an image that send.sh has sent to this host's engine.
#
# Variables, in addition to those of names.sh:
#   IMAGE  the image's id on this host's engine
# shellcheck source=components/host-image/names.sh
. ../host-image/names.sh

check() {
  eval "$ENGINE_IN_USE"
  engine_has image "${IMAGE:?}" '{{.Id}}' || refuse "it was sent, and is not on this engine"
}

up() {
  engine_says tag "$IMAGE" "${NAME:?}"
  in_turn remove_names "$NAME"
  echo "$IMAGE"
}

holds() { is_as_printed || drifted "its name is missing"; }

down() { remove_image; }
