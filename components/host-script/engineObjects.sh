# shellcheck shell=sh
# Functions that query the objects of this host's Docker engine. A script must include this file and
# prelude.sh.
#
# An object counts as gone only if the engine reports "no such" or "not found". If a query fails for
# any other reason, the script exits. Otherwise Pulumi would forget an object that still exists once
# the engine responds again.

# engine_says ARGUMENT...: runs a docker command and sets `found` to its output. Exits the script if
# the command fails.
engine_says() { asked "$@" || unanswered; }

# engine_has KIND NAME FORMAT: succeeds if the object exists on the engine, and sets `found` to the
# output of `docker inspect --format FORMAT`.
engine_has() {
  if asked "$1" inspect --format "$3" "$2"; then return; fi
  echo "$found" | grep -Fiq -e "no such $1" -e "$1 $2 not found" || unanswered
  return 1
}

# asked ARGUMENT...: runs a docker command and sets `found` to its output, or to its error message
# if the command fails.
asked() {
  found=$({ problem=$(timeout "${LOOK_SEC:-60}" docker "$@" 2>&1 >&3 3>&- </dev/null) || ! echo "$problem"; } 3>&1)
}

# not_ours KIND NAME: exits with an error that the object already exists and lacks this
# environment's owner labels.
not_ours() {
  refuse "the $1 $2 exists already and does not belong to this environment; it was left unchanged: use another name, or remove it (docker $1 rm $2)"
}

unanswered() {
  refuse "the Docker engine did not answer, so nothing was removed or replaced: $(echo "$found" | tail -n 1) Fix that, then try again" 3
}
