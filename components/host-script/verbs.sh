# shellcheck shell=sh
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
# Variables:
#   STEP      the id of the HostScript resource; runs with the same id never overlap on a host
#   EXPECTED  an extended regular expression that every output line of up must match; may be empty
#
# Variables on a VM that the program creates:
#   MACHINE            the cloud's id of the VM, which the VM's successor may get too
#   STORAGE            the cloud's id of the engine's storage, if the object lives on that storage
#   dockernet_machine  the VM's serial, which is new for each machine
#   dockernet_storage  the serial of STORAGE
#   dockernet_token    the token that the stack has left on the VM; may be empty
# shellcheck source=components/machines/token.sh
. ../machines/token.sh
# shellcheck source=components/shell/frame.sh
. ../shell/frame.sh
# shellcheck source=components/shell/path.sh
. ../shell/path.sh
# shellcheck source=components/host-script/receipt.sh
. ./receipt.sh
set -eu
umask 022 # files for other users are readable whatever the login's umask; scripts with secrets set their own
LC_ALL=C
export LC_ALL

late() {
  echo "time limit exceeded" >&2
  exit 143
}

# dockernet_lock: prints the path of this script's lock file. The path is predictable, so the file
# must be in a folder that the current user owns. In the home folder the file name includes the host
# name, because hosts may share a home folder.
dockernet_lock() {
  for prefix in /run/ ${XDG_RUNTIME_DIR:+"$XDG_RUNTIME_DIR/"} ${HOME:+"$HOME/.$(uname -n)-"}; do
    # shellcheck disable=SC3067 # dash, bash and BusyBox have -O
    if [ -O "${prefix%/*}" ] && [ -w "${prefix%/*}" ]; then
      echo "${prefix}dockernet-$STEP-$(id -u).lock"
      return
    fi
  done
  return 1
}

# alone: takes this script's lock. An earlier run whose SSH connection dropped may still be running,
# and could undo the work of this run. The kernel releases the lock however its holder exits
# (flock(2)). Locking is skipped if the host has no flock or no folder for the lock file.
alone() {
  if [ -z "${STEP:-}" ] || ! command -v flock >/dev/null; then return; fi
  lock=$(dockernet_lock) || return 0
  until [ -n "${held:-}" ]; do
    exec 8>>"$lock"
    flock -n 8 || {
      echo "waiting for an earlier run of this step, which is still running" >&2
      flock 8
    }
    # The run that held the lock deletes the lock file when it ends, and a third run may have
    # recreated the file. So retry unless the locked file is still the file at that path.
    [ "$(stat -c %i "$lock" 2>/dev/null)" != "$(stat -L -c %i /dev/fd/8)" ] || held=$lock
  done
}

tidy() {
  if [ -n "${held:-}" ]; then rm -f "$held"; fi
  rm -rf "${kept:-}"
}

# existed: records that the object existed before this run, so that a failure does not remove the
# object. A script's up calls this function on finding an object from an earlier run.
existed() { : >"$kept/existed"; }

# repairing: succeeds if this run repairs an object that existed before, either because a probe
# found drift or because the component knows that the object is lost.
repairing() { [ -n "$dockernet_repairs" ]; }

# Runs when a verb exits. The down of a failed up runs in the shell of that up, because the values
# that the script has read from the host at its top are outdated by then.
undo() {
  code=$?
  if [ "$code" -eq 0 ] && [ "$VERB" != down ] && ! expected; then code=1; fi
  if [ "$code" -ne 0 ] && [ -n "${undone:-}" ] && [ ! -e "$kept/existed" ]; then
    (down) >&2
    dockernet_remove_receipt
  fi
  exit "$code"
}

# verb VERB: calls the script's function down if VERB is down, and otherwise its functions check and
# then up. Must be called in a subshell.
verb() {
  trap late TERM # sent by timeout
  trap undo EXIT
  if [ "$1" = down ]; then
    dockernet_note_begun down
    down
    return
  fi
  check >&2 # only the output of up is a result
  if dockernet_has_finished; then existed; fi
  if [ "$1" = up ]; then undone=yes; fi # if it fails
  dockernet_note_begun "${dockernet_run-}"
  up
  expected # also if up has set an EXIT trap of its own
}

expected() {
  if [ -z "${EXPECTED:-}" ]; then return; fi
  # grep exits with 1 if every line matches, and with 2 after an error.
  wrong=$(grep -Evx -e "$EXPECTED" "$kept/out") || [ "$?" -eq 1 ] || return 1
  [ -s "$kept/out" ] || wrong=nothing
  [ -z "$wrong" ] || {
    echo "the script printed what was not expected: $(echo "$wrong" | head -n 1 | cut -c 1-80)" >&2
    : >"$kept/out" # the rest may be secret
    return 1
  }
}

# Waits for the end of any earlier run, and then makes this run's private folder, `kept`.
dockernet_begin() {
  for folder in /run /run/lock "${TMPDIR:-/tmp}"; do
    if [ -w "$folder" ]; then break; fi
  done
  trap tidy EXIT
  trap late TERM
  alone
  kept=$(mktemp -d "$folder/dockernet-${STEP-}.XXXXXX")
}

# Prints "none", or "finished" and what this script's last run would have printed. That output is in
# hexadecimal, because the caller (receipt.ts) has markers of its own around the answer.
dockernet_print_receipt() {
  dockernet_begin
  if ! dockernet_has_finished; then
    echo none
    return
  fi
  sed 1d "$dockernet_receipt.result" >"$kept/out"
  framed "$kept/out" >"$kept/framed"
  echo finished
  od -An -v -tx1 "$kept/framed"
}

# run VERB: runs the verb, and prints its output once the verb has finished.
run() {
  VERB=$1
  dockernet_begin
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
      verb "$1"
    ) 8>&-
    exit "$?"
  ) >"$kept/out" 2>"$kept/err"
  code=$?
  set -e
  if [ "$code" -ne 0 ] && [ ! -s "$kept/err" ]; then
    echo "${STEP:-the script}: a command failed without a message, exit code $code" >"$kept/err"
  fi
  # The receipt comes first, because printing fails or blocks if the connection has dropped.
  case $code-$1 in
  0-down) dockernet_remove_receipt ;;
  0-*) dockernet_note_result "$kept/out" ;;
  esac
  bounded "$kept/err" >&2 || :
  case $code-$1 in
  0-down) ;;
  0-*) framed "$kept/out" ;;
  *) bounded "$kept/out" || : ;;
  esac
  return "$code"
}

# dockernet_check_machine VERB: exits unless this is the machine that the step is meant for. A
# floating address, and a host key that the program injects, may lead to the VM's successor.
dockernet_check_machine() {
  [ -n "${dockernet_token-}" ] || return 0
  # An object on the engine's storage has moved to the successor.
  if [ "$1" = down ] && [ -n "${dockernet_storage-}" ]; then return; fi
  case $1-$(dockernet_find_token "$dockernet_token") in
  *-present | receipt-absent) return ;;
  down-absent) exit 0 ;; # the object has ended with its VM
  *-absent) echo "this is another machine than the recorded VM, and was left unchanged; run pulumi up again, without --target" >&2 ;;
  *) echo "cannot read $dockernet_tokens, which shows whether this is the recorded VM; dmesg may show the cause" >&2 ;;
  esac
  exit 1
}

dockernet_check_machine "${1-}"

# Reduce the previous run's output to what up itself printed: strip the marker lines around that
# output (frame.sh), and any text of the login shell.
PULUMI_COMMAND_STDOUT=$(unframed "${PULUMI_COMMAND_STDOUT:-}")
dockernet_repairs=${2-}
dockernet_locate_receipt
case "${1:-}" in
up | update | down) run "$1" ;; # the last line, since a command in a verb may read the rest of standard input
receipt) dockernet_print_receipt ;;
holds)
  # The functions that report drift are defined only during a drift probe (the verb holds), so that
  # they cannot shadow a script's own function in other verbs. The prefix of the printed line must
  # match MARK in probes.sh.
  dockernet_answer() {
    printf '\n<dockernet:probe> %s %s\n' "$1" "${SUBJECT:+$SUBJECT: }$2" >&2
    exit 0
  }
  drifted() { dockernet_answer drifted "$1"; }
  lost() { dockernet_answer lost "$1"; }
  VERB=holds
  holds
  if dockernet_is_overtaken; then drifted "a run that Pulumi has not recorded may have changed the object"; fi
  ;;
*)
  echo "usage: sh -s -- up|update|down|holds|receipt" >&2
  exit 2
  ;;
esac
