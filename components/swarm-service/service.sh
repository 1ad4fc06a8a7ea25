# shellcheck shell=sh
# Creates or updates a swarm service. The script runs on a manager and uses the Docker API, which
# accepts a whole service as one JSON value.
#
# Variables:
#   NAME     the service's name
#   SPEC     the service in the format of the API's ServiceSpec
#   FILES    the service's secrets and configs (see files.sh)
#   OWNER    the service's labels dockernet.project and dockernet.stack, as project/stack
#   CLUSTER  the id of the swarm
#   WITHIN   how many seconds to wait for all tasks to become ready
#   STAY     how many seconds the tasks must stay up; empty for a job, whose tasks exit
#   DELAY    the delay after each task of a rolling update, in seconds; extends WITHIN
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/swarm-service/files.sh
. ./files.sh

SUBJECT="swarm service ${NAME:?}"

engine() { timeout 60 docker "$@" </dev/null; }
inspect() { engine service inspect --format "$1" "$NAME" 2>/dev/null; }
# look_up: succeeds if the service exists, and sets `version`, `id` and `owner`.
look_up() {
  engine_has service "$NAME" '{{.Version.Index}} {{.ID}} {{index .Spec.Labels "dockernet.project"}}/{{index .Spec.Labels "dockernet.stack"}}' || return
  # shellcheck disable=SC2086 # a word each
  set -- $found
  version=$1 id=$2 owner=$3
}

check() {
  : "${CLUSTER:?}"
  require_manager
  id=
  if look_up && [ "$owner" != "${OWNER:?}" ]; then refuse_foreign_object service "$NAME"; fi
  each_file check_file
}

# task_problems: prints the status of the latest tasks that are not running as they should, followed
# by the last log lines of a task that has exited.
task_problems() {
  listed=$(engine service ps --no-trunc --format '{{.ID}} {{.Name}} on {{.Node}}: {{.CurrentState}} {{.Error}}' "$NAME" 2>/dev/null |
    grep -v ': Running \|: Shutdown ') || :
  echo "$listed" | head -n 3 | cut -d ' ' -f 2- | paste -sd ';' - | cut -c 1-600
  ended=$(echo "$listed" | grep ': Failed \|: Complete ' | head -n 1 | cut -d ' ' -f 1)
  if [ -n "$ended" ] && said=$(timeout 10 docker service logs --raw --tail 10 "$ended" 2>&1 </dev/null) && [ -n "$said" ]; then
    printf 'Its last output:\n%s\n' "$said"
  fi
}

# tasks_have KEY [FILTER]: prints the distinct values of a JSON key across the service's tasks, on
# one line.
tasks_have() {
  get "tasks?filters={\"service\":[\"$id\"]${2-}}" | grep -o "\"$1\":\"[a-z0-9]*\"" | cut -d '"' -f 4 | sort -u | paste -sd ' ' -
}

# runs: succeeds if all of the service's tasks are running. A task with a health check counts as
# running only once it is healthy. A single API request returns both the update status and the task
# counts.
runs() {
  now=$(get "services?status=true&filters={\"id\":[\"$id\"]}") || return 1
  case $(printf '%s\n' "$now" | sed -n 's/.*"UpdateStatus":{"State":"\([a-z_]*\)".*/\1/p') in
  updating | rollback_started) return 1 ;;
  paused | rollback_paused | rollback_completed)
    refuse "its update did not succeed: $(inspect '{{.UpdateStatus.Message}}'); $(task_problems)"
    ;;
  esac
  tasks=$(printf '%s\n' "$now" | sed -n 's/.*"ServiceStatus":{"RunningTasks":\([0-9]*\),"DesiredTasks":\([0-9]*\).*/\1\/\2/p')
  [ -n "$tasks" ] && [ "${tasks%/*}" = "${tasks#*/}" ] && [ "${tasks#*/}" -gt 0 ]
}

# stays: succeeds once the service's tasks have been running, with unchanged ids, for STAY seconds.
# Seeing running tasks once is not enough: the engine replaces a task that exits, and a newly
# accepted update has not stopped the old tasks yet.
stays() {
  if runs && ids=$(tasks_have ID ',"desired-state":["running"]') && [ -n "$ids" ] && [ "$ids" = "${same:-$ids}" ]; then
    looks=$((looks + 1)) same=$ids
  else
    looks=0 same=
  fi
  [ "$looks" -gt $((2 * STAY)) ]
}

# is_done: succeeds if every task of a job has completed. Exits the script if a task has failed.
is_done() {
  tasks=$(tasks_have State)
  case $tasks in
  complete) ;;
  *failed* | *rejected* | *orphaned*) refuse "its job failed: $(task_problems)" ;;
  *) return 1 ;;
  esac
}

is_ready() { if [ -n "${STAY-}" ]; then stays; else is_done; fi; }

# await_tasks SEC create|update: waits up to SEC seconds for the tasks to become ready. On a
# timeout, rolls an update back and exits with an error.
await_tasks() {
  looks=0 same=
  if await "$1" is_ready; then return; fi
  problem=$(task_problems)
  if [ "$2" = update ]; then change_back; fi
  refuse "its tasks are not ready after $1 s (${tasks:-none}): $problem"
}

# change_back: rolls back an update that timed out, as the engine does by itself when a new task
# exits. The service then matches the Pulumi state again, which keeps the old arguments after a
# failed update. The rollback is not awaited, because the engine may wait a minute for a task that
# has no node.
change_back() {
  if [ "$(inspect '{{with .Spec.UpdateConfig}}{{.FailureAction}}{{end}}')" = rollback ]; then
    engine service rollback --detach "$NAME" >/dev/null || :
  fi
}

up() {
  if [ -z "${STAY-}" ]; then
    if [ -n "$id" ] && [ "$VERB" = update ]; then # the job has run
      echo "$id"
      return
    fi
    down
    id=
  fi
  [ -z "$id" ] || existed
  each_file create_file
  if [ -n "$id" ]; then
    # A rolling update pauses for DELAY seconds after each task, so wait that much longer per task
    # for the service to become ready.
    limit=$((${WITHIN:?} + ${DELAY:?} * $(engine service ps --quiet --filter desired-state=running "$NAME" | wc -l)))
    printf '%s' "${SPEC:?}" | send "services/$NAME/update?version=$version" >/dev/null
    await_tasks "$limit" update
  else
    created=$(printf '%s' "${SPEC:?}" | send services/create)
    id=$(printf '%s\n' "$created" | sed -n 's/.*"ID":"\([a-z0-9]*\)".*/\1/p')
    await_tasks "${WITHIN:?}" create
  fi
  remove_files "${FILES-}"
  echo "$id"
  spec_sum
}

# spec_sum: prints a checksum of the service's specification as the engine stores it. The engine
# adds defaults to SPEC, so a manual change can only be detected by comparing with the checksum from
# the last update.
spec_sum() {
  engine_says service inspect --format '{{json .Spec}}' "$NAME"
  echo "spec $(echo "$found" | cksum | cut -d ' ' -f 1)"
}

# holds: probes the service for drift. A job never drifts, because the job has run even if its
# service was removed since.
holds() {
  [ -n "${STAY-}" ] || return 0
  require_manager
  look_up || lost "it is missing"
  [ "$owner" = "${OWNER:?}" ] || refuse_foreign_object service "$NAME"
  [ "$id" = "$(echo "$PULUMI_COMMAND_STDOUT" | head -n 1)" ] || lost "it was recreated"
  sum=$(spec_sum)
  [ "$sum" = "$(echo "$PULUMI_COMMAND_STDOUT" | tail -n 1)" ] || drifted "it was changed by hand"
}

has_no_container() {
  [ "$(get "containers/json?all=true&filters={\"label\":[\"com.docker.swarm.service.name=$NAME\"]}")" = "[]" ]
}

# down: removes the service and waits for its containers to go. The containers outlive the service
# briefly, and keep the service's networks and volumes in use until then.
down() {
  if ! in_swarm; then return; fi
  if look_up && [ "$owner" = "$OWNER" ]; then
    engine service rm "$NAME" >/dev/null
    await 30 has_no_container || :
  fi
  remove_files ""
}
