# A script's receipt tells which run has last worked on the script's object. Pulumi records a run
# only if Pulumi is still there when the run ends, so after an interruption only the host knows.
# verbs.sh includes this file.
#
# A receipt is two files in a folder for temporary files, which down, `lab sweep` or a boot removes:
#   NAME.begun   dockernet_run of the last run that may have changed the object, a space, and
#                dockernet_owner
#   NAME.result  dockernet_run of the last up or update that has succeeded, and then its output
#
# Variables, all empty for a script that keeps no receipt:
#   dockernet_object  a hash of the script's name and identity, prefixed with cluster- in a cluster
#   dockernet_run     a hash of the script's text and variables
#   dockernet_owner   the owner mark (project/stack)

# Sets dockernet_receipt to the receipt's path without the suffix, or to nothing. A login without
# root shares its folder with other users, because XDG_RUNTIME_DIR and /dev/shm lose its files at
# logout.
dockernet_locate_receipt() {
  local dockernet_place dockernet_folder
  dockernet_receipt=
  [ -n "${dockernet_object-}" ] || return 0
  # A relative path means another object in each clone of a project.
  dockernet_place=$(pwd -P 2>/dev/null | cksum)
  dockernet_place=${dockernet_place%% *}
  for dockernet_folder in /run /run/lock /tmp; do
    [ -w "$dockernet_folder" ] || continue
    if [ "$dockernet_folder" != /run ]; then dockernet_place=$dockernet_place-$(id -u); fi
    dockernet_receipt=$dockernet_folder/dockernet-$dockernet_object-$dockernet_place
    return
  done
}

# dockernet_has_receipt SUFFIX: another user's file is no receipt.
dockernet_has_receipt() {
  local dockernet_file="$dockernet_receipt.$1"
  # shellcheck disable=SC3067 # dash, bash and BusyBox have -O
  [ -n "$dockernet_receipt" ] && [ -O "$dockernet_file" ] && [ ! -L "$dockernet_file" ]
}

# dockernet_write_receipt SUFFIX LINE [FILE]: replaces a file of the receipt with LINE and
# the contents of FILE. A full /run must not keep a step from running, so after a failure the file
# is merely missing.
dockernet_write_receipt() (
  [ -n "$dockernet_receipt" ] || return 0
  dockernet_file=$dockernet_receipt.$1
  if dockernet_draft=$(mktemp "$dockernet_file.XXXXXX"); then
    echo "$2" | cat - ${3:+"$3"} >"$dockernet_draft" &&
      mv -f "$dockernet_draft" "$dockernet_file" && return
    rm -f "$dockernet_draft"
  fi
  dockernet_remove_receipt_file "$1"
)

# dockernet_remove_receipt_file SUFFIX
dockernet_remove_receipt_file() {
  if dockernet_has_receipt "$1"; then rm -f "$dockernet_receipt.$1"; fi
}

# dockernet_note_begun RUN
dockernet_note_begun() { dockernet_write_receipt begun "$1 ${dockernet_owner-}"; }

# dockernet_note_result FILE
dockernet_note_result() { dockernet_write_receipt result "${dockernet_run-}" "$1"; }

dockernet_remove_receipt() {
  dockernet_remove_receipt_file result
  dockernet_remove_receipt_file begun
}

# Removes this stack's receipts of a cluster's objects, for a down that takes this host out of the
# cluster. The script of such an object moves to another manager without a down on this host.
dockernet_remove_cluster_receipts() {
  local dockernet_file dockernet_line
  [ -n "$dockernet_receipt" ] || return 0
  for dockernet_file in "${dockernet_receipt%/*}"/dockernet-cluster-*.begun; do
    # shellcheck disable=SC3067 # dash, bash and BusyBox have -O
    [ -O "$dockernet_file" ] || continue
    dockernet_line=$(cat "$dockernet_file") || return
    [ "${dockernet_line#* }" = "${dockernet_owner-}" ] || continue
    rm -f "${dockernet_file%.begun}.result" "$dockernet_file"
  done
}

# Succeeds if this script, with these variables, has made the object that is on the host.
dockernet_has_finished() {
  dockernet_has_receipt result || return 1
  dockernet_finished_run=$(head -n 1 "$dockernet_receipt.result") || exit 1
  [ "$dockernet_finished_run" = "$dockernet_run" ]
}

# Succeeds if a down, or a run with other text or variables, has begun since this script's last run.
dockernet_is_overtaken() {
  dockernet_has_receipt begun || return 1
  dockernet_begun_run=$(cat "$dockernet_receipt.begun") || exit 1
  [ "${dockernet_begun_run%% *}" != "$dockernet_run" ]
}
