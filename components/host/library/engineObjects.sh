# Functions that query the objects of this host's Docker engine. A script must include this file and
# prelude.sh.
#
# An object counts as gone only if the engine reports "no such" or "not found". If a query fails for
# any other reason, the script exits. Otherwise Pulumi would forget an object that still exists once
# the engine responds again.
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
  if answer=$(try_engine "$1" inspect --format "$3" "$2"); then
    echo "$answer"
    return
  fi
  case $answer in
  *[Nn]"o such $1"* | *"$1 $2 not found"*) ;;
  *) refuse_unanswered "$answer" ;;
  esac
}

# object_exists KIND NAME: exits the script if the engine cannot tell.
object_exists() {
  local answer
  answer=$(inspect_object "$1" "$2" exists) || exit
  [ -n "$answer" ]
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
