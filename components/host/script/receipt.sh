# A script's receipt tells which run has last worked on the script's object. Pulumi records a run
# only if Pulumi is still there when the run ends, so after an interruption only the host knows.
# verbs.sh includes this file, after lock.sh.
#
# A receipt is two files in memory, which down, `lab sweep` or a boot removes:
#   NAME.begun   dockernet_run of the last run that may have changed the object, a space, and
#                dockernet_owner
#   NAME.result  dockernet_run of the last up or update that has succeeded, and then its output
#
# Variables, all empty for a script that keeps no receipt:
#   dockernet_object  a hash of the script's name and identity
#   dockernet_run     a hash of the script's text and variables
#   dockernet_owner   the owner mark (project/stack)

# Sets dockernet_receipt to the receipt's path without the suffix, or to nothing.
dockernet_locate_receipt() {
  local dockernet_place dockernet_folder
  dockernet_receipt=
  [ -n "${dockernet_object-}" ] || return 0
  # A relative path means another object in each clone of a project.
  dockernet_place=$(pwd -P 2>/dev/null | cksum)
  for dockernet_folder in /run "${XDG_RUNTIME_DIR:-/run}"; do
    if dockernet_is_own_folder "$dockernet_folder"; then
      dockernet_receipt=$dockernet_folder/dockernet-$dockernet_object-${dockernet_place%% *}
      return
    fi
  done
}

# dockernet_write_receipt SUFFIX LINE [FILE]: replaces a file of the receipt with LINE and
# the contents of FILE. A full /run must not keep a step from running, so after a failure the file
# is merely missing.
dockernet_write_receipt() (
  [ -n "$dockernet_receipt" ] || return 0
  umask 077
  dockernet_file=$dockernet_receipt.$1
  if echo "$2" | cat - ${3:+"$3"} >"$dockernet_file.new"; then
    mv "$dockernet_file.new" "$dockernet_file" && return
  fi
  rm -f "$dockernet_file.new" "$dockernet_file"
)

# dockernet_note_begun RUN
dockernet_note_begun() { dockernet_write_receipt begun "$1 ${dockernet_owner-}"; }

# dockernet_note_result FILE
dockernet_note_result() { dockernet_write_receipt result "${dockernet_run-}" "$1"; }

dockernet_remove_receipt() {
  [ -z "$dockernet_receipt" ] || rm -f "$dockernet_receipt.result" "$dockernet_receipt.begun"
}

# Succeeds if this script, with these variables, has made the object that is on the host.
dockernet_has_finished() {
  [ -n "$dockernet_receipt" ] && [ -e "$dockernet_receipt.result" ] || return 1
  dockernet_finished_run=$(head -n 1 "$dockernet_receipt.result") || exit 1
  [ "$dockernet_finished_run" = "$dockernet_run" ]
}

# Succeeds if a down, or a run with other text or variables, has begun since this script's last run.
dockernet_is_overtaken() {
  [ -n "$dockernet_receipt" ] && [ -e "$dockernet_receipt.begun" ] || return 1
  dockernet_begun_run=$(cat "$dockernet_receipt.begun") || exit 1
  [ "${dockernet_begun_run%% *}" != "$dockernet_run" ]
}
