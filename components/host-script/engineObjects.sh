# shellcheck shell=sh
# What this host's Docker engine has. A script includes this file and prelude.sh. An object is gone
# only if the engine says "no such" or "not found". If a query fails for another reason, the script
# ends: otherwise Pulumi would forget what comes back with the engine.

# engine_says ARGUMENT...: sets `found` to the output of a docker command
engine_says() { asked "$@" || unanswered; }

# engine_has KIND NAME FORMAT: whether the engine has an object; sets `found` to what the format
# prints of it
engine_has() {
  if asked "$1" inspect --format "$3" "$2"; then return; fi
  echo "$found" | grep -Fiq -e "no such $1" -e "$1 $2 not found" || unanswered
  return 1
}

# Sets `found` to the output of a docker command, or to its errors if it fails.
asked() {
  found=$({ problem=$(timeout "${LOOK_SEC:-60}" docker "$@" 2>&1 >&3 3>&- </dev/null) || ! echo "$problem"; } 3>&1)
}

# not_ours KIND NAME: refuses an object that exists and has no labels of this environment.
not_ours() {
  refuse "the $1 $2 exists already and does not belong to this environment; it was left unchanged: use another name, or remove it (docker $1 rm $2)"
}

unanswered() {
  refuse "the Docker engine did not answer, so nothing was removed or replaced: $(echo "$found" | tail -n 1) Fix that, then try again" 3
}
