# shellcheck source-path=components/host/identity
# Records which Docker engine an environment is on, and the owner mark of the environment's objects.
# Refuses any other engine, because a refresh there would treat all of the objects as deleted.
#
# Exit codes:
#   1  the engine is not the recorded engine
#   3  no engine responds
#   4  the engine responds with errors
#
# Variables:
#   OWNER                  project/stack
#   ADDRESS                address of the engine
#   PULUMI_COMMAND_STDOUT  previous output of up: the engine's id, data id, host name and address,
#                          then the owner (which earlier releases did not record)
. ../library/prelude.sh

SUBJECT="environment ${OWNER:?}"
STACK=${OWNER##*/}

check() { check_same_engine; }
up() { echo "$current_engine $OWNER"; }
down() { :; }

# Refuses unless the current engine is the recorded engine, if there is a record. Sets
# current_engine to "ID DATA_ID HOST_NAME ADDRESS".
# shellcheck disable=SC2086 # one word a field
check_same_engine() {
  local recorded_description='' fix
  set -- ${PULUMI_COMMAND_STDOUT:-}
  if [ $# -gt 0 ]; then recorded_description=$(describe_engine "$@"); fi
  current_engine=$(print_current_engine "$recorded_description") || exit
  check_context_matches_provider
  [ $# -gt 0 ] || return 0
  case $current_engine in "$1 $2 "*) return ;; esac
  if [ "$4" = "$ADDRESS" ]; then
    fix="if that one is gone for good,"
  else
    fix="set DOCKER_HOST=$4 to use it there, or"
  fi
  refuse_with_fix 1 \
    "it is on the Docker engine of $recorded_description, and this is the engine of $(describe_engine $current_engine)" \
    "$fix move the environment to this engine by npx lab recover $STACK --move"
}

# describe_engine ID DATA_ID HOST_NAME ADDRESS: prints a description for error messages.
describe_engine() { printf '%s at %s (id %.9s, data %.12s)\n' "$3" "$4" "$1" "$2"; }

# print_current_engine RECORDED_DESCRIPTION: prints "ID DATA_ID HOST_NAME ADDRESS". The engine's id
# alone is not enough: up to Docker 24.0 the id comes from a key in /etc/docker, which survives the
# loss of all containers and is shared by all engines on a host.
print_current_engine() {
  local data_id fields
  data_id=$(print_data_id) || refuse_failed_request "$data_id" "$1"
  fields=$(timeout 10 docker info --format "{{.ID}} $data_id {{.Name}} $ADDRESS") || fields=
  echo "$fields" | grep -Ex '[^ ]+ [0-9a-f]{64} [^ ]+ [^ ]+' ||
    refuse "the Docker engine at $ADDRESS does not report its id" 3
}

# print_data_id [DOCKER_OPTION...]: prints the id of the network `none`, which Docker creates once
# per data directory. If docker fails, prints its error and fails.
print_data_id() { timeout 10 docker "$@" network inspect --format '{{.Id}}' none 2>&1; }

# refuse_failed_request DOCKER_OUTPUT RECORDED_DESCRIPTION: the description may be empty.
refuse_failed_request() {
  local error
  error=$(echo "$1" | tail -n 1)
  case $error in
  "Error response from daemon: "*)
    refuse_with_fix 4 "the Docker engine at ${ADDRESS:?} fails requests: ${error#*daemon: }" \
      "restart it (systemctl restart docker)"
    ;;
  esac
  refuse "no Docker engine answers at ${ADDRESS:?}${2:+, and it is on the engine of $2}: $error" 3
}

# Refuses if the docker command and Pulumi's Docker provider would use different engines. The
# command, which the scripts use, follows the current docker context, but the provider does not.
check_context_matches_provider() {
  local provider_data_id
  [ -z "${DOCKER_HOST:-}${DOCKER_CONTEXT:-}" ] || return 0
  # The context's engine has just answered, so an address that does not answer is another engine's.
  provider_data_id=$(print_data_id --host "$ADDRESS") || :
  case $current_engine in *" $provider_data_id "*) return ;; esac
  refuse_with_fix 1 \
    "docker uses the engine of the current docker context, and Pulumi the one at $ADDRESS" \
    "set DOCKER_HOST to the address of one of them (docker context ls)"
}

# refuse_with_fix CODE MESSAGE FIX: exits with CODE after printing MESSAGE, and FIX on its own line.
refuse_with_fix() {
  refuse "$2
$3" "$1"
}
