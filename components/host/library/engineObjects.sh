# Functions that query the objects of this host's Docker engine. A script that calls a function that
# refuses must include prelude.sh too.
#
# An object counts as gone only if the engine reports "no such" or "not found". If a query fails for
# any other reason, the script exits. Otherwise Pulumi would forget an object that still exists once
# the engine responds again. Any object may go right after a listing, as the container of a cron
# job's `docker run --rm` does, so pass a listing only to the functions that take NAMES.
#
# A refusal inside $(…) ends only the subshell, so write `ids=$(ask_engine ps --quiet) || exit`.

# ask_engine ARGUMENT...: prints the output of a docker command. Refuses if the command fails.
ask_engine() {
  local answer
  answer=$(try_engine "$@") || refuse_unanswered "$answer"
  [ -z "$answer" ] || echo "$answer"
}

# inspect_object KIND NAME FORMAT: prints the output of `docker KIND inspect --format FORMAT`, or
# nothing if the engine has no such object. Refuses after any other failure. FORMAT must print
# something for every object.
inspect_object() {
  local answer
  answer=$(try_on_object "$1" "$2" "$1" inspect --format "$3") || refuse_unanswered "$answer"
  [ -z "$answer" ] || echo "$answer"
}

# inspect_objects KIND NAMES FORMAT: like inspect_object, for the words of a listing.
inspect_objects() {
  local answer
  answer=$(try_on_objects "$1" "$2" "$1" inspect --format "$3") || refuse_unanswered "$answer"
  [ -z "$answer" ] || echo "$answer"
}

# run_on_objects KIND NAMES ARGUMENT...: runs a command such as `docker stop` on those of the listed
# objects that still exist. Prints and fails as docker does.
run_on_objects() {
  local answer
  if ! answer=$(try_on_objects "$@"); then
    echo "$answer" >&2
    return 1
  fi
  [ -z "$answer" ] || echo "$answer"
}

# object_exists KIND NAME: exits the script if the engine cannot tell.
object_exists() {
  local answer
  answer=$(inspect_object "$1" "$2" exists) || exit
  [ -n "$answer" ]
}

# try_on_objects KIND NAMES ARGUMENT...: like try_on_object, for the words of a listing. The command
# must be safe to repeat: if an object is gone, only a command for each object tells whether the
# other objects had errors too.
try_on_objects() {
  local kind="$1" names="$2" answer name
  shift 2
  [ -n "$names" ] || return 0
  # shellcheck disable=SC2086 # one word an object
  if answer=$(try_engine "$@" $names); then
    echo "$answer"
    return
  fi
  if ! reports_absence "$kind" "$names" "$answer"; then
    echo "$answer"
    return 1
  fi
  for name in $names; do
    try_on_object "$kind" "$name" "$@" || return
  done
}

# try_on_object KIND NAME ARGUMENT...: like `try_engine ARGUMENT... NAME`, but prints nothing and
# succeeds if the object is gone.
try_on_object() {
  local kind="$1" name="$2" answer
  shift 2
  if answer=$(try_engine "$@" "$name"); then
    echo "$answer"
    return
  fi
  if reports_absence "$kind" "$name" "$answer"; then return 0; fi
  echo "$answer"
  return 1
}

# reports_absence KIND NAMES MESSAGE: succeeds if Docker or Podman says that one of the objects does
# not exist. The kind matters, because a container can fail to start with "network ID not found".
reports_absence() {
  local name
  case $3 in
  *[Nn]"o such $1"* | *[Nn]"o such object"* | *": $1 not found"* | *": $1 not known"*) return 0 ;;
  esac
  for name in $2; do
    case $3 in *"$1 $name not found"*) return 0 ;; esac
  done
  return 1
}

# try_engine ARGUMENT...: prints the output of a docker command. If the command fails, prints its
# error message too, and fails.
try_engine() {
  local error_message
  {
    error_message=$(timeout "${LOOK_SEC:-60}" docker "$@" 2>&1 >&3 3>&- </dev/null) && return
  } 3>&1
  echo "$error_message"
  return 1
}

# refuse_foreign_object KIND NAME: for an object that exists without this environment's labels.
refuse_foreign_object() {
  refuse "the $1 $2 exists already and does not belong to this environment; it was left unchanged: use another name, or remove it (docker $1 rm $2)"
}

# refuse_unanswered ERROR_MESSAGE
refuse_unanswered() {
  local last_line
  last_line=$(echo "$1" | tail -n 1)
  refuse "the Docker engine did not answer, so nothing was removed or replaced: $last_line Fix that, then try again" 3
}
