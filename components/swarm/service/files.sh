# shellcheck source-path=components/swarm/service
# Creates and removes the secrets and configs of a swarm service.
#
# Variables:
#   NAME   the service's name
#   OWNER  the owner mark, as project/stack
#   FORMER_OWNER  the owner mark before the stack was renamed; may be empty
#   SPEC   the service's JSON specification, with `@KIND:NAME@` in place of the id of each secret or
#          config
#   FILES  one line per secret or config: the kind, the name, and the body of the API request that
#          creates it. The body is `-` for an existing secret or config that the service does not
#          own. May be empty.
. ../../host/library/engineObjects.sh
. ../cluster/manager.sh
. ../../host/library/text.sh

# for_each_file FUNCTION: calls FUNCTION with the kind, name and request body of each secret and
# config in FILES.
for_each_file() {
  local kind name body
  while read -r kind name body; do
    if [ -n "$kind" ]; then "$1" "$kind" "$name" "$body"; fi
  done <<EOT
${FILES-}
EOT
}

# check_file KIND NAME BODY
check_file() {
  local kind="$1" name="$2" body="$3"
  if [ "$body" = - ]; then
    object_exists "$kind" "$name" || refuse "the swarm has no $kind $name"
  elif object_exists "$kind" "$name" && ! is_our_file "$kind" "$name"; then
    refuse_foreign_object "$kind" "$name"
  fi
}

# provide_file KIND NAME BODY: creates the secret or config if it is missing, and replaces its
# placeholder in SPEC with its id.
provide_file() {
  local kind="$1" name="$2" body="$3" file_id
  file_id=$(inspect_object "$kind" "$name" '{{.ID}}') || exit
  if [ -z "$file_id" ]; then
    post_json "${kind}s/create" "$body" >/dev/null
    file_id=$(inspect_object "$kind" "$name" '{{.ID}}') || exit
    [ -n "$file_id" ] || refuse "the engine created the $kind $name and does not know it"
  fi
  SPEC=$(printf '%s' "$SPEC" | sed "s/@$kind:$name@/$file_id/") || exit
}

# remove_files_except KEPT: removes the service's secrets and configs, except for those listed in
# KEPT, which has the format of FILES.
remove_files_except() {
  local kept="$1" kind names name
  for kind in secret config; do
    names=$(list_labelled_files "$kind") || exit
    for name in $names; do
      if contains "$NEWLINE$kept" "$NEWLINE$kind $name "; then continue; fi
      if is_our_file "$kind" "$name"; then remove_file "$kind" "$name"; fi
    done
  done
}

# list_labelled_files KIND: prints the names of the secrets or configs that are labelled with the
# service's name. Most services have none, which the API tells faster than the docker command.
list_labelled_files() {
  local label="dockernet.service=${NAME:?}" response
  if response=$(get_from_engine "${1}s?filters={\"label\":[\"$label\"]}") &&
    [ "$response" = "[]" ]; then
    return
  fi
  ask_engine "$1" ls --format '{{.Name}}' --filter "label=$label"
}

# is_our_file KIND NAME
is_our_file() {
  local owner_format='{{index . "dockernet.project"}}/{{index . "dockernet.stack"}}'
  local service_format='{{index . "dockernet.service"}}'
  local labels
  labels=$(inspect_object "$1" "$2" "{{with .Spec.Labels}}$owner_format $service_format{{end}}") ||
    exit
  [ "${labels##* }" = "${NAME:?}" ] && is_own_mark "${labels% *}"
}

# is_own_mark MARK: another stack may take the former name, so that name counts only for an update.
is_own_mark() {
  [ "$1" = "${OWNER:?}" ] || { [ "${VERB-}" = update ] && [ "$1" = "${FORMER_OWNER:-$OWNER}" ]; }
}

# remove_file KIND NAME: only warns after a failure, because another service may use the file.
remove_file() {
  local error
  error=$(try_on_object "$1" "$2" "$1" rm) ||
    echo "the $1 $2 stays: $(echo "$error" | tail -n 1 | cut -c 1-300)" >&2
}

run_docker() { timeout 60 docker "$@" </dev/null; }

# post_json PATH JSON: posts to the Docker API and prints the response. Exits the script if the
# engine rejects the request.
post_json() {
  local response
  response=$(printf '%s' "$2" | post_to_engine 60 "$1") || : # The last line tells a failure too.
  case ${response##*"$NEWLINE"} in
  "status 200" | "status 201") echo "${response%"$NEWLINE"*}" ;;
  *) refuse "the engine refused it: $(echo "$response" | head -n 1 | cut -c 1-500)" ;;
  esac
}
