# shellcheck shell=sh
# Manages the names that a stack gives an image on this host's engine. An image is always removed by
# name, never by id. The engine deletes an image together with its last name, so the image survives
# as long as the host's owner or another stack has a name for it.
#
# Variables:
#   NAME   the image's name, as REPOSITORY:TAG (see ownName.ts)
#   OWNER  the owner mark, as project/stack
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/host-script/engineInUse.sh
. ../host-script/engineInUse.sh

: "${NAME:?}" "${OWNER:?}"
SUBJECT="image ${NAME##*/}"

# is_as_printed: succeeds if NAME still refers to the image id that the last `up` printed.
is_as_printed() { has_program docker && engine_has image "$NAME" '{{.Id}}' && [ "$found" = "$PULUMI_COMMAND_STDOUT" ]; }

# in_turn COMMAND...: runs the command under a lock, so that only one script at a time changes image
# names. Builds share base images, so without the lock a script could mistake a base image that
# another script just pulled for an image that the host already had. The lock is taken on /var/lib,
# which every user can open.
in_turn() {
  exec 7</var/lib
  if has_program flock; then flock 7; fi
  "$@"
  exec 7<&-
}

# remove_names [KEPT...]: removes all image names in the repository of NAME, except the KEPT names.
# Sets `in_use` to the names that could not be removed because a container uses the image.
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

# tasks_of NAME [OPTION...]: sets `found` to the task containers of this stack's swarm services that
# use the image NAME.
tasks_of() {
  image=$1
  shift
  engine_says ps --all --quiet --filter "ancestor=$image" --filter is-task=true \
    --filter "label=dockernet.project=${OWNER%/*}" --filter "label=dockernet.stack=${OWNER#*/}" "$@"
}

# clear_tasks: removes the exited swarm task containers that block the removal of an image name
# (listed in `in_use`), and fails while any task is left. A swarm keeps the exited tasks of an
# updated service, and stops the tasks of a removed service only after a delay.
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
