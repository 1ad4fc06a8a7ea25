# shellcheck source-path=components/etcd/scripts
# Tells whether a restore (lab/etcd/restore.sh) is at work on the etcd member NAME, or has left the
# member halfway. A member that anything else starts then could serve the former data again.
#
# Variable:
#   RESTORE  the command that restores a backup; may be empty
. ./common.sh

# A restore holds a lock on this file while its command runs, and writes its id into the file.
RESTORE_LOCK=$STATE/restore.lock
# This file exists from before a restore stops the member until that restore has ended.
RESTORE_NOTE=$STATE/restoring
# The exit code of flock if the lock is taken (EX_TEMPFAIL in sysexits.h).
LOCK_IS_TAKEN=75

# Prints "running", "unfinished" or nothing.
print_restore_state() {
  local exit_code=0
  [ -e "$RESTORE_LOCK" ] || return 0
  flock --shared --nonblock --conflict-exit-code "$LOCK_IS_TAKEN" "$RESTORE_LOCK" true ||
    exit_code=$?
  case $exit_code in
  0) [ ! -e "$RESTORE_NOTE" ] || echo unfinished ;;
  "$LOCK_IS_TAKEN") echo running ;;
  *) return "$exit_code" ;;
  esac
}

# Prints why the member must be left alone, or nothing.
print_restore_problem() {
  local state
  state=$(print_restore_state) || return
  case $state in
  running) echo "a restore is running; wait for its end" ;;
  unfinished) echo "a restore is not finished; run ${RESTORE:-that restore} again, with the same file. To give the restore up, delete ${STATE%-"$NAME"}-MEMBER/${RESTORE_NOTE##*/} on the host of each member" ;;
  esac
}

check_no_restore() {
  local problem
  problem=$(print_restore_problem) || exit
  [ -z "$problem" ] || refuse "$problem"
}

holds_no_restore() {
  local problem
  problem=$(print_restore_problem) || exit
  [ -z "$problem" ] || drifted "$problem"
}
