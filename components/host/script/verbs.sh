# shellcheck source-path=components/host/script
# HostScript appends this file to every script that it sends to a host. This file runs one verb (up,
# update, down or holds) by calling the functions that the script defines:
#   check   exits with an error if up cannot succeed, before anything is changed
#   up      creates the object or updates an existing object; must be safe to run again
#   down    removes the object; must succeed if the object is already gone
#   holds   the optional, read-only drift probe, which succeeds if the object is as up left it.
#           Otherwise holds calls `drifted REASON`, or `lost REASON` if the next up will print
#           different output, such as a new id. If holds fails in any other way, the result is
#           unknown and nothing is changed. On any host, holds finds the last output of up in
#           PULUMI_COMMAND_STDOUT.
#
# A script's functions can read the current verb from VERB: up for a new object, update for an
# object that this stack created earlier, down, or holds. The output of up is printed between two
# marker lines that separate it from any text of the login shell (see frame.sh). If the verb up
# fails, down undoes its work. A failed update is not undone, because the object existed before the
# update. Neither is an up whose output nobody receives: the receipt (receipt.sh) keeps that output,
# and the verb receipt prints it.
#
# This file shares one shell with a user's script. So every function and variable, even a local
# variable, begins with dockernet_, apart from the names that the reference of HostScript offers.
#
# Variables:
#   STEP      the id of the HostScript resource; runs with the same id never overlap on a host
#   EXPECTED  an extended regular expression that every output line of up must match; may be empty
. ../../internal/shell/frame.sh
. ../../internal/shell/path.sh
. ./lock.sh
. ./machine.sh
. ./mask.sh
. ./receipt.sh

# dockernet_main VERB [REPAIRS]
dockernet_main() {
  dockernet_check_machine "${1-}"
  PULUMI_COMMAND_STDOUT=$(dockernet_print_unframed "${PULUMI_COMMAND_STDOUT:-}")
  dockernet_repairs=${2-}
  dockernet_locate_receipt
  case ${1-} in
  up | update | down) dockernet_run_step "$1" ;;
  holds) dockernet_run_probe ;;
  receipt) dockernet_print_receipt ;;
  *)
    echo "usage: sh -s -- up|update|down|holds|receipt" >&2
    exit 2
    ;;
  esac
}

# existed: records that the object existed before this run, so that a failure does not remove the
# object. A script's up calls this function on finding an object from an earlier run.
existed() { : >"$dockernet_scratch/existed"; }

# repairing: succeeds if this run repairs an object that existed before, either because a probe
# found drift or because the component knows that the object is lost.
repairing() { [ -n "$dockernet_repairs" ]; }

# dockernet_run_step VERB: runs up, update or down, and prints the output once the verb has ended.
dockernet_run_step() {
  VERB=$1
  dockernet_begin_run
  trap : TERM PIPE
  # The script's up or down runs with the lock's file descriptor closed and its output redirected to
  # files. Otherwise the background processes that it starts would inherit the lock and the output
  # streams, and keep them open.
  set +e
  (
    # This subshell holds the script's lock until up or down has finished, because the timeout
    # program of uutils (the Rust coreutils) kills only the outermost shell.
    trap : TERM
    (
      set -e
      dockernet_call_script "$1"
    ) 8>&-
    exit "$?"
  ) >"$dockernet_scratch/out" 2>"$dockernet_scratch/err"
  dockernet_exit_code=$?
  set -e
  if [ "$dockernet_exit_code" -eq 0 ]; then
    dockernet_report_success "$1"
  else
    dockernet_report_failure
  fi
  return "$dockernet_exit_code"
}

# Waits for the end of any earlier run. Then sets dockernet_scratch to a private folder, which is
# removed however this run ends.
dockernet_begin_run() {
  local dockernet_parent
  for dockernet_parent in /run /run/lock "${TMPDIR:-/tmp}"; do
    if [ -w "$dockernet_parent" ]; then break; fi
  done
  dockernet_scratch=
  trap dockernet_end_run EXIT
  trap dockernet_exit_on_timeout TERM
  dockernet_take_lock
  dockernet_scratch=$(mktemp -d "$dockernet_parent/dockernet-${STEP-}.XXXXXX")
}

# The verb has ended by now, so a leftover file must not turn its success into a failure.
dockernet_end_run() {
  dockernet_remove_lock_file || :
  rm -rf "$dockernet_scratch" || :
}

dockernet_exit_on_timeout() {
  echo "time limit exceeded" >&2
  exit 143
}

# dockernet_call_script VERB: calls the script's function down if VERB is down, and otherwise its
# functions check and then up. Must be called in a subshell.
dockernet_call_script() {
  dockernet_can_undo=
  trap dockernet_exit_on_timeout TERM
  trap dockernet_undo_if_failed EXIT
  if [ "$1" = down ]; then
    dockernet_note_begun down
    down
    return
  fi
  check >&2 # Only the output of up is a result.
  if dockernet_has_finished; then existed; fi
  if [ "$1" = up ]; then dockernet_can_undo=yes; fi
  dockernet_note_begun "${dockernet_run-}"
  up
  dockernet_check_output # The script's up may have replaced the EXIT trap, which checks too.
}

# Runs when a verb exits. The down of a failed up runs in the shell of that up, because the values
# that the script has read from the host at its top are outdated by then.
dockernet_undo_if_failed() {
  dockernet_exit_code=$?
  if [ "$dockernet_exit_code" -eq 0 ] && [ "$VERB" != down ]; then
    dockernet_check_output || dockernet_exit_code=1
  fi
  if [ "$dockernet_exit_code" -ne 0 ] && dockernet_has_created_object; then
    (down) >&2
    dockernet_remove_receipt
  fi
  exit "$dockernet_exit_code"
}

dockernet_has_created_object() {
  [ -n "$dockernet_can_undo" ] && [ ! -e "$dockernet_scratch/existed" ]
}

# Fails unless up has printed something, and every line matches EXPECTED.
dockernet_check_output() {
  local dockernet_wrong
  [ -n "${EXPECTED:-}" ] || return 0
  # grep exits with 1 if every line matches, and with 2 after an error.
  dockernet_wrong=$(grep -Evx -e "$EXPECTED" "$dockernet_scratch/out") || [ "$?" -eq 1 ] || return 1
  [ -s "$dockernet_scratch/out" ] || dockernet_wrong=nothing
  [ -n "$dockernet_wrong" ] || return 0
  dockernet_wrong=$(echo "$dockernet_wrong" | head -n 1 | dockernet_mask | cut -c 1-80)
  echo "the script printed what was not expected: $dockernet_wrong" >&2
  # The rest may be secret. The masking still needs an output that is known to be secret.
  dockernet_has_secret_output || : >"$dockernet_scratch/out"
  return 1
}

# dockernet_report_success VERB: the receipt comes first, because printing fails or blocks if the
# connection has dropped.
dockernet_report_success() {
  if [ "$1" = down ]; then
    dockernet_remove_receipt
  else
    dockernet_note_result "$dockernet_scratch/out"
  fi
  dockernet_print_messages "$dockernet_scratch/err" >&2 || :
  if [ "$1" != down ]; then dockernet_print_framed "$dockernet_scratch/out"; fi
}

dockernet_report_failure() {
  if [ ! -s "$dockernet_scratch/err" ]; then
    echo "${STEP:-the script}: a command failed without a message, exit code $dockernet_exit_code" \
      >"$dockernet_scratch/err"
  fi
  dockernet_print_messages "$dockernet_scratch/err" >&2 || :
  dockernet_has_secret_output || dockernet_print_messages "$dockernet_scratch/out" || :
}

# dockernet_print_messages FILE: masking comes first, because a fold could split a secret.
dockernet_print_messages() {
  [ -s "$1" ] || return 0
  dockernet_mask <"$1" | dockernet_print_folded -
}

dockernet_run_probe() {
  # These two functions exist only during a drift probe, so that they cannot shadow a script's own
  # function in other verbs.
  drifted() { dockernet_answer_probe drifted "$1"; }
  lost() { dockernet_answer_probe lost "$1"; }
  VERB=holds
  holds
  if dockernet_is_overtaken; then
    drifted "a run that Pulumi has not recorded may have changed the object"
  fi
}

# dockernet_answer_probe KIND REASON: the prefix of the line must match MARK in probes.sh.
dockernet_answer_probe() {
  printf '\n<dockernet:probe> %s %s\n' "$1" "${SUBJECT:+$SUBJECT: }$2" >&2
  exit 0
}

# Prints "none", or "finished" and what this script's last run would have printed. That output is in
# hexadecimal, because the caller (receipt.ts) has markers of its own around the answer.
dockernet_print_receipt() {
  dockernet_begin_run
  if ! dockernet_has_finished; then
    echo none
    return
  fi
  sed 1d "$dockernet_receipt.result" >"$dockernet_scratch/out"
  dockernet_print_framed "$dockernet_scratch/out" >"$dockernet_scratch/framed"
  echo finished
  od -An -v -tx1 "$dockernet_scratch/framed"
}

set -eu
# Files for other users are readable whatever the login's umask. A script with secrets sets its own.
umask 022
LC_ALL=C
export LC_ALL
# This call must be the last line, because a command in a verb may read the rest of standard input.
dockernet_main "$@"
