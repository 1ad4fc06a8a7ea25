# shellcheck shell=sh
# An image that this host's engine pulls or builds; prints its id. Variables: those of names.sh;
# PULLED, the reference of the image, or of the base of a build; FILES, the build context as lines
# of a name and its content in Base64, empty for no build; ADVICE, for a host that cannot pull or
# build.
# shellcheck source=components/host-image/names.sh
. ./names.sh

BASE=${NAME:?}-base

check() { require_program docker docker.io; }

# pull_as NAME: leaves PULLED on the engine under that name. Its own name stays only if the host had
# the image before.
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

# The host's network has the right MTU and name servers, but an engine that remaps users refuses it.
build_network() {
  engine_says info --format '{{.SecurityOptions}}'
  case $found in *name=userns*) echo default ;; *) echo host ;; esac
}

# Uses the engine's classic builder: BuildKit needs a plugin that most hosts lack, and leaves a
# cache that has no owner.
build() {
  context=${kept:?}/context log=$kept/build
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

# remove_stages LOG: removes the nameless images of a build's earlier stages, or of a failed build.
# Without a cache all are its own.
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
