# shellcheck shell=sh
# Creates and removes the secrets and configs of a swarm service.
#
# Variables:
#   NAME   the service's name
#   OWNER  the owner mark, as project/stack
#   SPEC   the service's JSON specification, with `@KIND:NAME@` in place of the id of each secret or
#          config
#   FILES  one line per secret or config: the kind, the name, and the body of the API request that
#          creates it. The body is `-` for an existing secret or config that the service does not
#          own. May be empty.
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/swarm-cluster/manager.sh
. ../swarm-cluster/manager.sh

file_is_ours() {
  engine_has "$1" "$2" '{{with .Spec.Labels}}{{index . "dockernet.project"}}/{{index . "dockernet.stack"}} {{index . "dockernet.service"}}{{end}}' &&
    [ "$found" = "${OWNER:?} ${NAME:?}" ]
}

# each_file FUNCTION: calls FUNCTION with the kind, name and request body of each secret and config
# in FILES.
each_file() {
  while read -r kind name body; do
    if [ -n "$kind" ]; then "$1" "$kind" "$name" "$body"; fi
  done <<EOT
${FILES-}
EOT
}

check_file() {
  if [ "$3" = - ]; then
    engine_has "$1" "$2" '{{.ID}}' || refuse "the swarm has no $1 $2"
  elif engine_has "$1" "$2" '{{.ID}}' && ! file_is_ours "$1" "$2"; then
    refuse_foreign_object "$1" "$2"
  fi
}

# send PATH: posts standard input to the Docker API and prints the response. Exits the script if the
# engine rejects the request.
send() {
  said=$(request 60 "$1") || :
  case $(echo "$said" | tail -n 1) in
  "status 200" | "status 201") printf '%s\n' "$said" | sed '$d' ;;
  *) refuse "the engine refused it: $(echo "$said" | head -n 1 | cut -c 1-500)" ;;
  esac
}

create_file() {
  engine_has "$1" "$2" '{{.ID}}' || {
    printf '%s' "$3" | send "$1s/create" >/dev/null
    engine_has "$1" "$2" '{{.ID}}' || refuse "the engine created the $1 $2 and does not know it"
  }
  SPEC=$(printf '%s' "$SPEC" | sed "s/@$1:$2@/$found/")
}

# remove_files KEPT: removes the service's secrets and configs, except for those listed in KEPT,
# which has the format of FILES.
remove_files() {
  for kind in secret config; do
    if [ "$(get "${kind}s?filters={\"label\":[\"dockernet.service=$NAME\"]}")" = "[]" ]; then continue; fi
    engine_says "$kind" ls --format '{{.Name}}' --filter "label=dockernet.service=$NAME"
    for name in $found; do
      if ! file_is_ours "$kind" "$name"; then continue; fi
      if echo "$1" | grep -q "^$kind $name "; then continue; fi
      said=$(engine "$kind" rm "$name" 2>&1) || echo "the $kind $name stays: $(echo "$said" | tail -n 1 | cut -c 1-300)" >&2
    done
  done
}
