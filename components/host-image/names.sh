# shellcheck shell=sh
# The names that a stack gives an image on this host's engine. Only names are removed, never ids:
# the engine deletes an image with its last name, so it stays as long as the host's owner or another
# stack has one for it. Variables: NAME, as REPOSITORY:TAG (ownName.ts); OWNER, as project/stack.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/host-script/engineInUse.sh
. ../host-script/engineInUse.sh

: "${NAME:?}" "${OWNER:?}"
SUBJECT="image ${NAME##*/}"

# Whether NAME stands for the image that up has printed.
is_as_printed() { has_program docker && engine_has image "$NAME" '{{.Id}}' && [ "$found" = "$PULUMI_COMMAND_STDOUT" ]; }

# in_turn COMMAND...: one script at a time changes names, because images share their base. Otherwise
# one could take another's pull for the host's own image. The lock is a folder that every user can
# open.
in_turn() {
  exec 7</var/lib
  if has_program flock; then flock 7; fi
  "$@"
  exec 7<&-
}

# remove_names [KEPT...]: removes the other names in the repository; sets `in_use` to those that a
# container still needs.
remove_names() {
  in_use=
  engine_says image ls --format '{{.Repository}}:{{.Tag}}' "${NAME%:*}"
  for name in $found; do
    case " $* " in *" $name "*) continue ;; esac
    if asked image rm "$name"; then continue; fi
    case $found in
    *conflict*) in_use="$in_use $name" ;;
    *"No such image"*) ;;
    *) unanswered ;;
    esac
  done
}

# tasks_of NAME [OPTION...]: sets `found` to the containers of this stack's swarm services that use
# an image.
tasks_of() {
  image=$1
  shift
  engine_says ps --all --quiet --filter "ancestor=$image" --filter is-task=true \
    --filter "label=dockernet.project=${OWNER%/*}" --filter "label=dockernet.stack=${OWNER#*/}" "$@"
}

# A swarm keeps the ended tasks of an updated service, and stops those of a removed one with a
# delay. Fails while any task is left.
clear_tasks() {
  for name in $in_use; do
    tasks_of "$name" --filter status=exited
    for task in $found; do asked rm "$task" || :; done # the swarm may be faster
    tasks_of "$name"
    [ -z "$found" ] || return 1
  done
}

remove_image() {
  has_program docker || return 0
  eval "$ENGINE_IN_USE"
  in_turn remove_names
  [ -n "$in_use" ] || return 0
  deadline=$(($(date +%s) + 30))
  until clear_tasks || [ "$(date +%s)" -ge "$deadline" ]; do sleep 1; done
  in_turn remove_names
  [ -z "$in_use" ] || echo "$SUBJECT: a container uses it, so it stays; remove it later: docker image rm$in_use" >&2
}
