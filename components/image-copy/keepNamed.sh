# shellcheck shell=sh
# Names an image that was sent to this host's engine (send.sh). Variables: IMAGE, its id here; those
# of names.sh.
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
