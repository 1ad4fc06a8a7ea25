# shellcheck shell=sh
# Records the Docker engine of an environment and the owner of what is on it. Refuses another
# engine, on which a refresh would treat all missing objects as deleted.
# Exit codes: 1 another engine, 3 no engine answers, 4 the engine fails requests.
# Variables: OWNER (project/stack); ADDRESS of the engine; PULUMI_COMMAND_STDOUT, the previous
# output of up: the engine's id, the id of its data, the name of its host, its address, and the
# owner, which older versions did not record.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh

SUBJECT="environment ${OWNER:?}"
STACK=${OWNER##*/}

# deny MESSAGE CODE FIX: refuses, with the fix on its own line.
deny() {
  refuse "$1
$3" "$2"
}

# engine [NAME]: prints the record of the engine that answers; NAME is the recorded engine, for
# messages. Up to 24.0 an engine's id is a key in /etc/docker: it survives the loss of all
# containers, and the engines of a host share it. The id of the network `none` is created once, with
# an engine's data.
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

# name ID DATA HOST ADDRESS: prints the name of an engine in messages.
name() { echo "$3 at $4 (id $(echo "$1" | cut -c 1-9), data $(echo "$2" | cut -c 1-12))"; }

# The docker command, which scripts use, follows the current docker context; Pulumi's docker
# provider does not.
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
