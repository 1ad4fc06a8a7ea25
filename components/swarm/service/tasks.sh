# Waits for the tasks of a swarm service. Part of service.sh. A query that fails during the wait
# counts as "not ready yet", and is repeated.

# Prints how many of the service's tasks should be running.
print_task_count() {
  local task_ids
  task_ids=$(ask_engine service ps --quiet --filter desired-state=running "${NAME:?}") || exit
  # shellcheck disable=SC2086 # one word a task
  set -- $task_ids
  echo "$#"
}

# await_tasks SERVICE_ID SEC create|update: waits up to SEC seconds for the tasks to become ready.
# On a timeout, rolls an update back and exits with an error.
await_tasks() {
  local limit_sec="$2" change="$3" problems
  # The polled functions keep their state in these variables.
  local task_summary='' stable_task_ids='' stable_polls=0
  if await "$limit_sec" is_service_ready "$1"; then return; fi
  problems=$(print_task_problems) || :
  if [ "$change" = update ]; then roll_back_update; fi
  refuse "its tasks are not ready after $limit_sec s (${task_summary:-none}): $problems"
}

# is_service_ready SERVICE_ID
is_service_ready() {
  if is_job; then
    has_job_completed "$1"
  else
    has_stable_tasks "$1"
  fi
}

# has_job_completed SERVICE_ID: succeeds if every task has completed. Exits the script if a task has
# failed. Sets task_summary to the states of the tasks.
has_job_completed() {
  task_summary=$(list_task_values "$1" State) || return
  case $task_summary in
  complete) ;;
  *failed* | *rejected* | *orphaned*) refuse "its job failed: $(print_task_problems)" ;;
  *) return 1 ;;
  esac
}

# has_stable_tasks SERVICE_ID: succeeds once the tasks have been running, with unchanged ids, for
# STAY seconds. Seeing running tasks once is not enough: the engine replaces a task that exits, and
# a newly accepted update has not stopped the old tasks yet. Sets stable_task_ids and stable_polls.
has_stable_tasks() {
  local task_ids=
  if has_all_tasks_running "$1"; then
    task_ids=$(list_task_values "$1" ID ',"desired-state":["running"]') || task_ids=
  fi
  if [ -n "$task_ids" ] && [ "$task_ids" = "${stable_task_ids:-$task_ids}" ]; then
    stable_task_ids=$task_ids
    stable_polls=$((stable_polls + 1))
  else
    stable_task_ids=
    stable_polls=0
  fi
  [ "$stable_polls" -gt $((2 * ${STAY:?})) ] # await polls twice a second.
}

# has_all_tasks_running SERVICE_ID: a task with a health check counts as running only once it is
# healthy. Exits the script if the engine has given an update up. Sets task_summary to
# RUNNING/DESIRED.
has_all_tasks_running() {
  local state_pattern='"UpdateStatus":{"State":"\([a-z_]*\)"'
  local counts_pattern='"ServiceStatus":{"RunningTasks":\([0-9]*\),"DesiredTasks":\([0-9]*\)'
  local service update_state running desired
  # A single API request returns both the update status and the task counts.
  service=$(get_from_engine "services?status=true&filters={\"id\":[\"$1\"]}") || return
  update_state=$(echo "$service" | sed -n "s/.*$state_pattern.*/\\1/p") || return
  case $update_state in
  updating | rollback_started) return 1 ;;
  paused | rollback_paused | rollback_completed)
    refuse "its update did not succeed: $(print_service_field '{{.UpdateStatus.Message}}'); $(print_task_problems)"
    ;;
  esac
  task_summary=$(echo "$service" | sed -n "s|.*$counts_pattern.*|\\1/\\2|p") || return
  running=${task_summary%/*}
  desired=${task_summary#*/}
  [ "${desired:-0}" -gt 0 ] && [ "$running" = "$desired" ]
}

# list_task_values SERVICE_ID KEY [FILTER]: prints the distinct values of a JSON key across the
# service's tasks, on one line. Prints nothing if a program of the pipeline fails.
list_task_values() {
  local tasks
  tasks=$(get_from_engine "tasks?filters={\"service\":[\"$1\"]${3-}}") || return
  echo "$tasks" | grep -o "\"$2\":\"[a-z0-9]*\"" | cut -d '"' -f 4 | sort -u | paste -sd ' ' -
}

# Prints the status of the latest tasks that are not running as they should, followed by the last
# log lines of a task that has exited. The text only adds to an error, so failures are ignored.
print_task_problems() {
  local format='{{.ID}} {{.Name}} on {{.Node}}: {{.CurrentState}} {{.Error}}'
  local tasks exited_task log
  tasks=$(run_docker service ps --no-trunc --format "$format" "$NAME" 2>/dev/null) || :
  tasks=$(echo "$tasks" | grep -v ': Running \|: Shutdown ') || :
  echo "$tasks" | head -n 3 | cut -d ' ' -f 2- | paste -sd ';' - | cut -c 1-600
  exited_task=$(echo "$tasks" | grep ': Failed \|: Complete ' | head -n 1 | cut -d ' ' -f 1)
  [ -n "$exited_task" ] || return 0
  log=$(timeout 10 docker service logs --raw --tail 10 "$exited_task" 2>&1 </dev/null) || return 0
  [ -z "$log" ] || printf 'Its last output:\n%s\n' "$log"
}

# Rolls back an update that timed out, as the engine does by itself when a new task exits. The
# service then matches the Pulumi state again, which keeps the old arguments after a failed update.
# The rollback is not awaited, because the engine may wait a minute for a task that has no node.
# Failures are ignored, so that the timeout is still reported.
roll_back_update() {
  local failure_action
  failure_action=$(print_service_field '{{with .Spec.UpdateConfig}}{{.FailureAction}}{{end}}') || :
  [ "$failure_action" = rollback ] || return 0
  run_docker service rollback --detach "$NAME" >/dev/null || :
}

# print_service_field FORMAT
print_service_field() { run_docker service inspect --format "$1" "$NAME" 2>/dev/null; }
