# shellcheck source-path=components/image/on-host
# Pulls or builds an image on this host's engine, and prints the image's id.
#
# Variables, in addition to those of names.sh:
#   PULLED  the reference of the image to pull, which is the base image if there is a build
#   FILES   the build context, one `NAME BASE64_CONTENT` per line; empty if nothing is built
#   ADVICE  text to append to the error if the host cannot pull or build the image
. ./names.sh

BASE=${NAME:?}-base

check() { require_program docker docker.io; }

up() {
  block_engine_restarts
  if object_exists image "$NAME"; then
    existed
  elif [ -z "${FILES-}" ]; then
    with_name_lock pull_as "$NAME"
  else
    object_exists image "$BASE" || with_name_lock pull_as "$BASE"
    build_image
  fi
  with_name_lock remove_names_except "$NAME" "$BASE" # Removes the names of earlier versions.
  ask_engine image inspect --format '{{.Id}}' "$NAME"
}

holds() { has_recorded_image || lost "it is missing"; }

down() { remove_image; }

# pull_as NAME: pulls the image that the variable PULLED refers to, unless the engine has it, and
# tags the image as NAME. The image also keeps its registry name only if the host already had the
# image.
pull_as() {
  local name="$1" image_id repository earlier_ids error
  image_id=$(inspect_object image "${PULLED:?}" '{{.Id}}') || exit
  if [ -n "$image_id" ]; then
    ask_engine tag "$image_id" "$name" >/dev/null
    return
  fi
  repository=$(echo "${PULLED%@*}" | sed 's,:[^/]*$,,') || exit
  earlier_ids=$(ask_engine image ls --quiet --no-trunc "$repository") || exit
  error=$(docker pull --quiet "$PULLED" 2>&1 </dev/null) ||
    refuse "this host cannot pull $PULLED: $error$NEWLINE${ADVICE-}"
  ask_engine tag "$PULLED" "$name" >/dev/null
  image_id=$(ask_engine image inspect --format '{{.Id}}' "$name") || exit
  has_line "$earlier_ids" "$image_id" || ask_engine image rm "$PULLED" >/dev/null
}

# Builds the image with the engine's classic builder. BuildKit is avoided because it needs a plugin
# that most hosts lack, and leaves a build cache that no environment owns.
build_image() {
  local context="${dockernet_scratch:?}/context" log="$dockernet_scratch/build"
  local network last_lines exit_code=0
  write_build_context "$context"
  network=$(print_build_network) || exit
  DOCKER_BUILDKIT=0 docker build --no-cache --force-rm --network "$network" \
    --build-arg "BASE=$BASE" --tag "$NAME" "$context" >"$log" 2>&1 </dev/null || exit_code=$?
  with_name_lock remove_build_stages "$log"
  if [ "$exit_code" -eq 0 ]; then return; fi
  last_lines=$(tail -n 10 "$log" | tr -d '\000-\011\013-\037')
  refuse "this host cannot build it:$NEWLINE$last_lines$NEWLINE${ADVICE-}"
}

# write_build_context FOLDER
write_build_context() {
  local file content
  mkdir "$1"
  echo "$FILES" | while read -r file content; do
    echo "$content" | base64 -d >"$1/$file"
  done
}

# The host network is preferred because it has the right MTU and name servers, but an engine with
# userns-remap refuses the host network.
print_build_network() {
  local security_options
  security_options=$(ask_engine info --format '{{.SecurityOptions}}') || exit
  case $security_options in
  *name=userns*) echo default ;;
  *) echo host ;;
  esac
}

# remove_build_stages LOG: removes the dangling images that the build log mentions, which are left
# by earlier stages or by a failed build. The build uses no cache, so no other build shares these
# images.
remove_build_stages() {
  local stage_ids dangling_ids image_id
  stage_ids=$(sed -n 's/^ ---> //p' "$1") || exit
  dangling_ids=$(ask_engine image ls --quiet --filter dangling=true) || exit
  for image_id in $dangling_ids; do
    has_line "$stage_ids" "$image_id" || continue
    run_on_objects image "$image_id" image rm >/dev/null
  done
}
