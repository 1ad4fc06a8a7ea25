# shellcheck shell=sh
# The end of every script that HostScript sends to a host: runs one verb. The script itself defines
#   check   refuses what is not possible, before anything is changed
#   up      creates the object or updates an existing one; may be run again
#   down    removes the object; succeeds if it is gone already
#   holds   optional; only reads. Succeeds if the object is as up left it. If not, it calls
#           `drifted REASON`, or `lost REASON` if
#           up will print something else, such as a new id. If it fails in any other way, the answer
#           is unknown, and nothing is changed. PULUMI_COMMAND_STDOUT has the last output of up, on
#           any host
# VERB tells them which one runs: up for a new object, update for one that this stack has made, down
# or holds. The output of up is printed between two marks (frame.sh). A failed up is undone by down.
# A failed update is not, because the object existed before it. Variables: STEP, the id of this
# step, which runs only once at a time on a host; EXPECTED, may be empty, an extended regular
# expression that every line of up's output must match.
# shellcheck source=components/host-script/frame.sh
. ./frame.sh
# shellcheck source=components/host-script/path.sh
. ./path.sh
set -eu
umask 022 # files for other users are readable whatever the login's umask; scripts with secrets set their own
LC_ALL=C
export LC_ALL

late() {
  echo "time limit exceeded" >&2
  exit 143
}

# Prints the path of this step's lock. It is predictable, so it is in a folder of this user. Hosts
# may share a home folder.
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

# Waits for an earlier run of this step whose connection was lost: it is still running and may undo
# the work of this one. The lock is released however its process ends (flock(2)). Without flock or a
# folder for the lock it does not wait.
alone() {
  if [ -z "${STEP:-}" ] || ! command -v flock >/dev/null; then return; fi
  lock=$(dockernet_lock) || return 0
  until [ -n "${held:-}" ]; do
    exec 8>>"$lock"
    flock -n 8 || {
      echo "waiting for an earlier run of this step, which is still running" >&2
      flock 8
    }
    # The earlier run has removed the file, and a third run may have recreated it.
    [ "$(stat -c %i "$lock" 2>/dev/null)" != "$(stat -L -c %i /dev/fd/8)" ] || held=$lock
  done
}

tidy() {
  if [ -n "${held:-}" ]; then rm -f "$held"; fi
  rm -rf "${kept:-}"
}

# Called by an up that finds the object, which an earlier run has made: a failure must not remove
# it.
existed() { : >"$kept/existed"; }

# Whether this run repairs what has existed before: drift, or an object that the component knows to
# be lost.
repairing() { [ -n "$dockernet_repairs" ]; }

undo() {
  code=$?
  if [ "$code" -ne 0 ] && [ -n "${undone:-}" ] && [ ! -e "$kept/existed" ]; then down; fi
  exit "$code"
}

# Runs the verb, in a subshell.
verb() {
  trap late TERM # sent by timeout
  trap undo EXIT
  if [ "$1" = down ]; then
    down
    return
  fi
  check >&2                             # only the output of up is a result
  if [ "$1" = up ]; then undone=yes; fi # if it fails
  up
}

expected() {
  if [ -z "${EXPECTED:-}" ]; then return; fi
  wrong=$(grep -Evx "$EXPECTED" "$kept/out" || [ -s "$kept/out" ] || echo nothing)
  [ -z "$wrong" ] || {
    echo "the script printed what was not expected: $(echo "$wrong" | head -n 1 | cut -c 1-80)" >&2
    return 1
  }
}

# Prints the output of the verb after it has ended. If the connection is lost, printing fails, and
# with it the up.
run() {
  for folder in /run /run/lock "${TMPDIR:-/tmp}"; do
    if [ -w "$folder" ]; then break; fi
  done
  trap tidy EXIT
  trap late TERM
  # shellcheck disable=SC2034 # used by the script
  VERB=$1
  alone
  kept=$(mktemp -d "$folder/dockernet-${STEP-}.XXXXXX")
  trap : TERM PIPE
  # Background processes of a verb do not inherit the descriptors of the lock and the files, which
  # they would keep open.
  set +e
  (
    # This shell has the lock as long as the verb runs: the timeout of uutils kills only the
    # outermost one.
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
  bounded "$kept/err" >&2 || :
  if [ "$code" -ne 0 ]; then
    bounded "$kept/out" || :
  elif [ "$1" != down ] && ! { expected && framed "$kept/out"; }; then
    code=1
    if [ "$1" = up ] && [ ! -e "$kept/existed" ]; then down >&2; fi
  fi
  return "$code"
}

# The previous output of up, without the marks and the login shell's text.
PULUMI_COMMAND_STDOUT=$(unframed "${PULUMI_COMMAND_STDOUT:-}")
dockernet_repairs=${2-}
case "${1:-}" in
up | update | down) run "$1" ;; # the last line, since a command in a verb may read the rest of standard input
holds)
  # Defined only here, where they hide no function of the script. The mark is that of probes.sh.
  dockernet_answer() {
    printf '\n<dockernet:probe> %s %s\n' "$1" "${SUBJECT:+$SUBJECT: }$2" >&2
    exit 0
  }
  drifted() { dockernet_answer drifted "$1"; }
  lost() { dockernet_answer lost "$1"; }
  # shellcheck disable=SC2034 # used by the script
  VERB=holds
  holds
  ;;
*)
  echo "usage: sh -s -- up|update|down|holds" >&2
  exit 2
  ;;
esac
