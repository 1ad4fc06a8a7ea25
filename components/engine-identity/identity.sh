# shellcheck shell=sh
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh

SUBJECT="environment ${OWNER:?}"
STACK=${OWNER##*/}

# deny MESSAGE CODE FIX: exits with CODE after printing MESSAGE, and FIX on a separate line.
deny() {
  refuse "$1
$3" "$2"
}

# engine [NAME]: prints "ID DATA_ID HOST_NAME ADDRESS" for the current engine. NAME describes the
# recorded engine in error messages. The engine's id alone is not enough: up to Docker 24.0 the id
# comes from a key in /etc/docker, which survives the loss of all containers and is shared by all
# engines on a host. DATA_ID is the id of the network `none`, which Docker creates once per data
# directory.
engine() {
  if ! data=$(timeout 10 docker network inspect --format '{{.Id}}' none 2>&1); then
    error=$(echo "$data" | tail -n 1)
    case $error in
    "Error response from daemon: "*) deny "the Docker engine at ${ADDRESS:?} fails requests: ${error#*daemon: }" 4 "restart it (systemctl restart docker)" ;;
    esac
    refuse "no Docker engine answers at ${ADDRESS:?}${1:+, and it is on the engine of $1}: $error" 3
  fi
  told=$(timeout 10 docker info --format "{{.ID}} $data {{.Name}} $ADDRESS") || told=
  echo "$told" | grep -Ex '[^ ]+ [0-9a-f]{64} [^ ]+ [^ ]+' || refuse "the Docker engine at $ADDRESS does not report its id" 3
}

# name ID DATA HOST ADDRESS: prints a description of an engine for error messages.
name() { echo "$3 at $4 (id $(echo "$1" | cut -c 1-9), data $(echo "$2" | cut -c 1-12))"; }

# Fails if the docker command and Pulumi's Docker provider would use different engines. The command,
# which the scripts use, follows the current docker context, but the provider does not.
one_engine() {
  [ -z "${DOCKER_HOST:-}${DOCKER_CONTEXT:-}" ] || return 0
  beside=$(timeout 10 docker --host "$ADDRESS" network inspect --format '{{.Id}}' none 2>&1) || :
  case $found in
  *" $beside "*) ;;
  *) deny "docker uses the engine of the current docker context, and Pulumi the one at $ADDRESS" 1 \
    "set DOCKER_HOST to the address of one of them (docker context ls)" ;;
  esac
}

same_engine() {
  # shellcheck disable=SC2086 # a word each
  set -- ${PULUMI_COMMAND_STDOUT:-}
  found=$(engine ${1:+"$(name "$@")"})
  one_engine
  case $found in
  "${1:-} ${2:-} "*) return ;;
  esac
  [ $# -gt 0 ] || return 0
  if [ "$4" = "$ADDRESS" ]; then fix="if that one is gone for good,"; else fix="set DOCKER_HOST=$4 to use it there, or"; fi
  # shellcheck disable=SC2086 # a word each
  deny "it is on the Docker engine of $(name "$@"), and this is the engine of $(name $found)" 1 \
    "$fix move the environment to this engine by npx lab recover $STACK --move"
}

check() { same_engine; }
up() { echo "$found $OWNER"; }
down() { :; }
