# Keeps two runs of one script from overlapping. An earlier run whose SSH connection dropped may
# still be running, and could undo the work of this run. verbs.sh includes this file.

dockernet_held_lock=

# Prints the path of this script's lock file, or nothing if the host has no folder for the file. The
# path is predictable, so the folder must belong to the current user. In the home folder the file
# name includes the host name, because hosts may share a home folder.
dockernet_print_lock_path() {
  local dockernet_user dockernet_host dockernet_prefix
  dockernet_user=$(id -u) || return
  dockernet_host=$(uname -n) || return
  for dockernet_prefix in /run/ ${XDG_RUNTIME_DIR:+"$XDG_RUNTIME_DIR/"} \
    ${HOME:+"$HOME/.$dockernet_host-"}; do
    if dockernet_is_own_folder "${dockernet_prefix%/*}"; then
      echo "${dockernet_prefix}dockernet-$STEP-$dockernet_user.lock"
      return
    fi
  done
}

dockernet_is_own_folder() {
  # shellcheck disable=SC3067 # dash, bash and BusyBox have -O
  [ -O "$1" ] && [ -w "$1" ]
}

# Locks the lock file on descriptor 8, and sets dockernet_held_lock to the file's path. The kernel
# releases the lock however its holder exits (flock(2)). Takes no lock if the host has no flock.
dockernet_take_lock() {
  local dockernet_path dockernet_locked_inode dockernet_current_inode
  [ -n "${STEP:-}" ] || return 0
  command -v flock >/dev/null || return 0
  dockernet_path=$(dockernet_print_lock_path)
  [ -n "$dockernet_path" ] || return 0
  until [ -n "$dockernet_held_lock" ]; do
    exec 8>>"$dockernet_path"
    if ! flock -n 8; then
      echo "waiting for an earlier run of this step, which is still running" >&2
      flock 8
    fi
    # The run that held the lock deletes the lock file when it ends, and a third run may have
    # recreated the file. So retry unless the locked file is still the file at that path.
    # Where stat has no -c, as on macOS, both values are empty and the lock counts as held.
    dockernet_locked_inode=$(stat -L -c %i /dev/fd/8) || :
    dockernet_current_inode=$(stat -c %i "$dockernet_path" 2>/dev/null) || :
    if [ "$dockernet_current_inode" = "$dockernet_locked_inode" ]; then
      dockernet_held_lock=$dockernet_path
    fi
  done
}

dockernet_remove_lock_file() {
  [ -z "$dockernet_held_lock" ] || rm -f "$dockernet_held_lock"
}
