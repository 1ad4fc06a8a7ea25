# shellcheck source-path=components/swarm/service
# Creates or updates a swarm service. The script runs on a manager and uses the Docker API, which
# accepts a whole service as one JSON value. up prints the id of the service, and a checksum of its
# specification.
#
# Variables:
#   NAME     the service's name
#   SPEC     the service in the format of the API's ServiceSpec
#   FILES    the service's secrets and configs (see files.sh)
#   OWNER    the service's labels dockernet.project and dockernet.stack, as project/stack
#   FORMER_OWNER  those labels before the stack was renamed; may be empty
#   CLUSTER  the id of the swarm
#   WITHIN   how many seconds to wait for all tasks to become ready
#   STAY     how many seconds the tasks must stay up; empty for a job, whose tasks exit
#   DELAY    the delay after each task of a rolling update, in seconds; extends WITHIN
. ../../host/library/ownEngine.sh
. ../../host/library/prelude.sh
. ./files.sh
. ./tasks.sh

SUBJECT="swarm service ${NAME:?}"

check() {
  : "${CLUSTER:?}"
  check_swarm_managers_answer
  read_service # up uses the result too.
  if [ -n "$service_id" ]; then check_service_owner; fi
  for_each_file check_file # Refuses a missing or foreign secret or config.
}

up() {
  if is_job; then
    if [ -n "$service_id" ] && [ "$VERB" = update ]; then # The job has run.
      echo "$service_id"
      return
    fi
    down # A job runs only when its service is created.
    service_id=
  fi
  [ -z "$service_id" ] || existed
  for_each_file provide_file # Creates each secret and config, and writes its id into SPEC.
  if [ -n "$service_id" ]; then
    update_service
  else
    create_service
  fi
  remove_files_except "${FILES-}"
  echo "$service_id"
  print_spec_checksum
}

# A job never drifts, because the job has run even if its service was removed since.
holds() {
  local recorded_id="${PULUMI_COMMAND_STDOUT%%"$NEWLINE"*}"
  local recorded_checksum="${PULUMI_COMMAND_STDOUT##*"$NEWLINE"}"
  local checksum
  if is_job; then return; fi
  check_swarm_managers_answer
  read_service
  [ -n "$service_id" ] || lost "it is missing"
  check_service_owner
  [ "$service_id" = "$recorded_id" ] || lost "it was recreated"
  checksum=$(print_spec_checksum) || exit
  [ "$checksum" = "$recorded_checksum" ] || drifted "it was changed by hand"
}

down() {
  is_in_swarm || return 0
  read_service
  if [ -n "$service_id" ] && [ "$service_owner" = "$OWNER" ]; then
    run_docker service rm "$NAME" >/dev/null
    # The containers outlive the service briefly, and keep its networks and volumes in use.
    await 30 has_no_container || :
  fi
  remove_files_except ""
}

is_job() { [ -z "${STAY-}" ]; }

# Sets service_version, service_id and service_owner, all to nothing if there is no such service.
read_service() {
  local project='{{index .Spec.Labels "dockernet.project"}}'
  local stack='{{index .Spec.Labels "dockernet.stack"}}'
  local fields
  fields=$(inspect_object service "$NAME" "{{.Version.Index}} {{.ID}} $project/$stack") || exit
  read -r service_version service_id service_owner <<EOT
$fields
EOT
}

check_service_owner() {
  is_own_mark "$service_owner" || refuse_foreign_object service "$NAME"
}

update_service() {
  local task_count limit_sec
  task_count=$(print_task_count) || exit
  # A rolling update pauses for DELAY seconds after each task.
  limit_sec=$((${WITHIN:?} + ${DELAY:?} * task_count))
  post_json "services/$NAME/update?version=$service_version" "${SPEC:?}" >/dev/null
  await_tasks "$service_id" "$limit_sec" update # Rolls the update back after a timeout.
}

# Sets service_id.
create_service() {
  local response
  response=$(post_json services/create "${SPEC:?}") || exit
  service_id=$(echo "$response" | sed -n 's/.*"ID":"\([a-z0-9]*\)".*/\1/p') || exit
  await_tasks "$service_id" "${WITHIN:?}" create
}

# Prints a checksum of the service's specification as the engine stores it. The engine adds defaults
# to SPEC, so a manual change can only be detected by comparing with the checksum from the last
# update.
print_spec_checksum() {
  local stored_spec sum_and_size
  stored_spec=$(ask_engine service inspect --format '{{json .Spec}}' "$NAME") || exit
  sum_and_size=$(echo "$stored_spec" | cksum) || exit
  echo "spec ${sum_and_size%% *}"
}

has_no_container() {
  local label="com.docker.swarm.service.name=$NAME" containers
  containers=$(get_from_engine "containers/json?all=true&filters={\"label\":[\"$label\"]}") ||
    return
  [ "$containers" = "[]" ]
}
