# shellcheck source-path=components/image/on-host
# Manages the names that a stack gives an image on this host's engine. An image is always removed by
# name, never by id. The engine deletes an image together with its last name, so the image survives
# as long as the host's owner or another stack has a name for it.
#
# Variables:
#   NAME   the image's name, as REPOSITORY:TAG (see ownName.ts)
#   OWNER  the owner mark, as project/stack
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/engineInUse.sh
. ../../host/library/text.sh

: "${NAME:?}" "${OWNER:?}"
SUBJECT="image ${NAME##*/}"

# Succeeds if NAME still refers to the image id that the last `up` printed.
has_recorded_image() {
  local image_id
  has_program docker || return 1
  image_id=$(inspect_object image "$NAME" '{{.Id}}') || exit
  [ -n "$image_id" ] && [ "$image_id" = "$PULUMI_COMMAND_STDOUT" ]
}

# Removes all of this stack's names for the image, and warns about a name that a container needs.
remove_image() {
  has_program docker || return 0
  block_engine_restarts
  with_name_lock remove_names_except
  [ -n "$names_in_use" ] || return 0
  await_end_of_tasks "$names_in_use"
  with_name_lock remove_names_except
  [ -z "$names_in_use" ] ||
    echo "$SUBJECT: a container uses it, so it stays; remove it later: docker image rm $names_in_use" >&2
}

has_name_lock=

# with_name_lock COMMAND...: runs the command under a lock, so that only one script at a time
# changes image names. Builds share base images, so without the lock a script could mistake a base
# image that another script just pulled for an image that the host already had. The lock is taken on
# /var/lib, which every user can open.
with_name_lock() {
  # If up fails under the lock, down runs in a subshell of the shell that still holds the lock.
  if [ -n "$has_name_lock" ]; then
    "$@"
    return
  fi
  exec 7</var/lib
  if has_program flock; then flock 7; fi
  has_name_lock=yes
  "$@"
  has_name_lock=
  exec 7<&-
}

# remove_names_except [KEPT...]: removes all image names in the repository of NAME, except the KEPT
# names. Sets names_in_use to the names that stay because a container uses the image.
remove_names_except() {
  local names name error
  names_in_use=
  names=$(ask_engine image ls --format '{{.Repository}}:{{.Tag}}' "${NAME%:*}") || exit
  for name in $names; do
    if has_word "$*" "$name"; then continue; fi
    if error=$(try_on_object image "$name" image rm); then continue; fi
    case $error in
    *conflict*) names_in_use="${names_in_use:+$names_in_use }$name" ;;
    *) refuse_unanswered "$error" ;;
    esac
  done
}

# await_end_of_tasks NAMES: waits up to 30 s until no swarm task of this stack uses the images. A
# swarm keeps the exited tasks of an updated service, and stops the tasks of a removed service only
# after a delay.
await_end_of_tasks() {
  local start_sec now_sec name tasks
  start_sec=$(date +%s) || exit
  for name in $1; do
    while :; do
      remove_exited_tasks "$name"
      tasks=$(list_task_containers "$name") || exit
      [ -n "$tasks" ] || break
      now_sec=$(date +%s) || exit
      [ "$((now_sec - start_sec))" -lt 30 ] || return 0
      sleep 1
    done
  done
}

# remove_exited_tasks NAME
remove_exited_tasks() {
  local tasks task
  tasks=$(list_task_containers "$1" --filter status=exited) || exit
  for task in $tasks; do
    try_engine rm "$task" >/dev/null || : # The swarm may have removed the task first.
  done
}

# list_task_containers NAME [OPTION...]: prints the task containers of this stack's swarm services
# that use the image NAME.
list_task_containers() {
  local image="$1"
  shift
  ask_engine ps --all --quiet --filter "ancestor=$image" --filter is-task=true \
    --filter "label=dockernet.project=${OWNER%/*}" --filter "label=dockernet.stack=${OWNER#*/}" "$@"
}
