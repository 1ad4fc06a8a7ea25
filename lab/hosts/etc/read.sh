# The functions on_host, in_root and by_exec each print the beginning of a file. The output is `<`,
# the file's text, `>` and the reader's exit code. The markers preserve blank lines at the start and
# end of the text. The script changes nothing on the host. Variables:
#   BYTES     the maximum number of bytes to print
#   SLOWNESS  the factor by which timeouts are multiplied (default: 1)

limited() {
  printf '<'
  # The command that prints the file fails if `head` cuts its output off at BYTES. That failure is
  # harmless, because the caller detects an oversized file by the output's length.
  code=$({ {
    "$@" 4>&- 2>/dev/null
    echo $? >&4
  } | head -c "${BYTES:?}" >&3; } 4>&1)
  printf '>%s' "$code"
} 3>&1

# on_host PATH: prints a file from the host's file system.
on_host() { limited cat "$1"; }

# in_root ID PID NAME [COPY]: prints a container's /etc/NAME through /proc/PID/root. If COPY, the
# path of the engine's copy, is given, /etc/NAME must be that same file. Fails on any symlink,
# because the kernel would resolve the symlink against the host's file system.
in_root() {
  # If the Docker engine runs on another machine, the container's PID belongs to an unrelated
  # process on this host, so check that the process's cgroup names the container.
  grep -qF -e "$1" "/proc/$2/cgroup" || return
  # Enter the container's /etc first and verify its inode afterwards, so that the container cannot
  # swap /etc for a symlink between the check and the read.
  cd -P "/proc/$2/root/etc" || return
  entered=$(stat -c %d:%i .) && [ "$entered" = "$(stat -c %d:%i "/proc/$2/root/etc")" ] || return
  [ ! -L "$3" ] && [ -f "$3" ] || return
  [ -z "${4-}" ] || [ "$(stat -c %d:%i "$3")" = "$(stat -c %d:%i "$4")" ] || return
  limited dd if="${4:-$3}" iflag=nofollow,nonblock bs=65536 status=none
}

# by_exec ID NAME: prints a container's /etc/NAME with `docker exec`, so symlinks are resolved
# inside the container and with the container's permissions.
by_exec() { limited timeout "$((8 * ${SLOWNESS:-1}))" docker exec "$1" head -c "${BYTES:?}" "/etc/$2"; }
