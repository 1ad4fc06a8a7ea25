# shellcheck shell=sh
# A service of a swarm, made on this host, a manager, through the engine's API, which takes the
# whole of a service as one value. Variables: NAME; SPEC, the service as in the API's ServiceSpec;
# FILES, its secrets and configs (files.sh); OWNER, its labels dockernet.project and
# dockernet.stack, as project/stack; CLUSTER, the id of the swarm; WITHIN, the time limit in seconds
# for all of its tasks to be ready; STAY, the seconds for which they must stay up, empty for a job,
# whose tasks end; DELAY, the time after each task of an update, in addition to WITHIN.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/swarm-service/files.sh
. ./files.sh

SUBJECT="swarm service ${NAME:?}"

engine() { timeout 60 docker "$@" </dev/null; }
inspect() { engine service inspect --format "$1" "$NAME" 2>/dev/null; }
# look_up: whether the service exists; sets `version`, `id` and `owner`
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
  if look_up && [ "$owner" != "${OWNER:?}" ]; then not_ours service "$NAME"; fi
  each_file check_file
}

# What the engine says of the last tasks that do not run as they should, and the last lines that one
# of them wrote.
task_problems() {
  listed=$(engine service ps --no-trunc --format '{{.ID}} {{.Name}} on {{.Node}}: {{.CurrentState}} {{.Error}}' "$NAME" 2>/dev/null |
    grep -v ': Running \|: Shutdown ') || :
  echo "$listed" | head -n 3 | cut -d ' ' -f 2- | paste -sd ';' - | cut -c 1-600
  ended=$(echo "$listed" | grep ': Failed \|: Complete ' | head -n 1 | cut -d ' ' -f 1)
  if [ -n "$ended" ] && said=$(timeout 10 docker service logs --raw --tail 10 "$ended" 2>&1 </dev/null) && [ -n "$said" ]; then
    printf 'Its last output:\n%s\n' "$said"
  fi
}

# tasks_have KEY [FILTER]: the values of a key of its tasks, in one line
tasks_have() {
  get "tasks?filters={\"service\":[\"$id\"]${2-}}" | grep -o "\"$1\":\"[a-z0-9]*\"" | cut -d '"' -f 4 | sort -u | paste -sd ' ' -
}

# Whether every task runs, which with a health check means that it is healthy. One request covers
# the update and the tasks.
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

# Whether the same tasks run as STAY seconds ago, since the engine replaces one that ends. An update
# that was just accepted has not stopped anything yet.
stays() {
  if runs && ids=$(tasks_have ID ',"desired-state":["running"]') && [ -n "$ids" ] && [ "$ids" = "${same:-$ids}" ]; then
    looks=$((looks + 1)) same=$ids
  else
    looks=0 same=
  fi
  [ "$looks" -gt $((2 * STAY)) ]
}

# Whether every task of a job has ended as it should.
is_done() {
  tasks=$(tasks_have State)
  case $tasks in
  complete) ;;
  *failed* | *rejected* | *orphaned*) refuse "its job failed: $(task_problems)" ;;
  *) return 1 ;;
  esac
}

is_ready() { if [ -n "${STAY-}" ]; then stays; else is_done; fi; }

# await_tasks SEC create|update
await_tasks() {
  looks=0 same=
  if await "$1" is_ready; then return; fi
  problem=$(task_problems)
  if [ "$2" = update ]; then change_back; fi
  refuse "its tasks are not ready after $1 s (${tasks:-none}): $problem"
}

# As the engine does by itself if a new task ends: what runs is then what Pulumi's state has, since
# the update failed. It may take a minute, for which the engine waits for a task that has no node.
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
    # The engine waits after each task.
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

# The engine adds defaults to SPEC, so a change by hand shows only against what it had after the
# last update.
spec_sum() {
  engine_says service inspect --format '{{json .Spec}}' "$NAME"
  echo "spec $(echo "$found" | cksum | cut -d ' ' -f 1)"
}

# A job that was removed has run all the same.
holds() {
  [ -n "${STAY-}" ] || return 0
  require_manager
  look_up || lost "it is missing"
  [ "$owner" = "${OWNER:?}" ] || not_ours service "$NAME"
  [ "$id" = "$(echo "$PULUMI_COMMAND_STDOUT" | head -n 1)" ] || lost "it was recreated"
  sum=$(spec_sum)
  [ "$sum" = "$(echo "$PULUMI_COMMAND_STDOUT" | tail -n 1)" ] || drifted "it was changed by hand"
}

has_no_container() {
  [ "$(get "containers/json?all=true&filters={\"label\":[\"com.docker.swarm.service.name=$NAME\"]}")" = "[]" ]
}

# Containers end after the service is gone, and until then they keep its networks and volumes.
down() {
  if ! in_swarm; then return; fi
  if look_up && [ "$owner" = "$OWNER" ]; then
    engine service rm "$NAME" >/dev/null
    await 30 has_no_container || :
  fi
  remove_files ""
}
