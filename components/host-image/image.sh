# shellcheck shell=sh
# Pulls or builds an image on this host's engine, and prints the image's id.
#
# Variables, in addition to those of names.sh:
#   PULLED  the reference of the image to pull, which is the base image if there is a build
#   FILES   the build context, one `NAME BASE64_CONTENT` per line; empty if nothing is built
#   ADVICE  text to append to the error if the host cannot pull or build the image
# shellcheck source=components/host-image/names.sh
. ./names.sh

BASE=${NAME:?}-base

check() { require_program docker docker.io; }

# pull_as NAME: pulls the image that the variable PULLED refers to, unless the engine has it, and
# tags the image as NAME. The image also keeps its registry name only if the host already had the
# image.
pull_as() {
  if engine_has image "${PULLED:?}" '{{.Id}}'; then
    engine_says tag "$found" "$1"
  else
    engine_says image ls --quiet --no-trunc "$(echo "${PULLED%@*}" | sed 's,:[^/]*$,,')"
    before=$found
    said=$(docker pull --quiet "$PULLED" 2>&1 </dev/null) || refuse "this host cannot pull $PULLED: $said
${ADVICE-}"
    engine_says tag "$PULLED" "$1"
    engine_says image inspect --format '{{.Id}}' "$1"
    echo "$before" | grep -Fqx "$found" || engine_says image rm "$PULLED"
  fi
}

# build_network: prints the network mode for a build. The host network is preferred because it has
# the right MTU and name servers, but an engine with userns-remap refuses the host network.
build_network() {
  engine_says info --format '{{.SecurityOptions}}'
  case $found in *name=userns*) echo default ;; *) echo host ;; esac
}

# build: builds the image with the engine's classic builder. BuildKit is avoided because it needs a
# plugin that most hosts lack, and leaves a build cache that no environment owns.
build() {
  context=${dockernet_scratch:?}/context log=$dockernet_scratch/build
  mkdir "$context"
  echo "$FILES" | while read -r file content; do echo "$content" | base64 -d >"$context/$file"; done
  network=$(build_network)
  status=0
  DOCKER_BUILDKIT=0 docker build --no-cache --force-rm --network "$network" --build-arg "BASE=$BASE" --tag "$NAME" "$context" \
    >"$log" 2>&1 </dev/null || status=$?
  in_turn remove_stages "$log"
  [ "$status" -eq 0 ] || refuse "this host cannot build it:
$(tail -n 10 "$log" | tr -d '\000-\011\013-\037')
${ADVICE-}"
}

# remove_stages LOG: removes the dangling images that the build log mentions, which are left by
# earlier stages or by a failed build. The build uses no cache, so no other build shares these
# images.
remove_stages() {
  engine_says image ls --quiet --filter dangling=true
  for id in $found; do
    if grep -Fqx " ---> $id" "$1"; then engine_says image rm "$id"; fi
  done
}

up() {
  eval "$ENGINE_IN_USE"
  if engine_has image "$NAME" '{{.Id}}'; then
    existed
  elif [ -z "${FILES-}" ]; then
    in_turn pull_as "$NAME"
  else
    engine_has image "$BASE" '{{.Id}}' || in_turn pull_as "$BASE"
    build
  fi
  in_turn remove_names "$NAME" "$BASE"
  engine_says image inspect --format '{{.Id}}' "$NAME"
  echo "$found"
}

holds() { is_as_printed || lost "it is missing"; }

down() { remove_image; }
