# shellcheck shell=sh
# Verbs that print at most BYTES bytes of a file: on_host, in_root and by_exec. Each prints `<`, the
# text, and `>` with an exit code, so that blank lines at its ends count. Changes nothing.
# Variables: BYTES; SLOWNESS, the factor of time limits, by default 1.

limited() {
  printf '<'
  # A reader that head has cut off fails, but then the length already tells the caller.
  code=$({ {
    "$@" 4>&- 2>/dev/null
    echo $? >&4
  } | head -c "${BYTES:?}" >&3; } 4>&1)
  printf '>%s' "$code"
} 3>&1

# on_host PATH
on_host() { limited cat "$1"; }

# in_root ID PID NAME [COPY]: /etc/NAME of a container, which must be the engine's COPY if that is
# given. Fails at any link, because the kernel would resolve it among the host's files.
in_root() {
  # The process of an engine on another machine is not this host's.
  grep -qF -e "$1" "/proc/$2/cgroup" || return
  # The folder is compared after it was entered, so that it cannot be swapped in between.
  cd -P "/proc/$2/root/etc" || return
  entered=$(stat -c %d:%i .) && [ "$entered" = "$(stat -c %d:%i "/proc/$2/root/etc")" ] || return
  [ ! -L "$3" ] && [ -f "$3" ] || return
  [ -z "${4-}" ] || [ "$(stat -c %d:%i "$3")" = "$(stat -c %d:%i "$4")" ] || return
  limited dd if="${4:-$3}" iflag=nofollow,nonblock bs=65536 status=none
}

# by_exec ID NAME: the container resolves its own links, with its own rights.
by_exec() { limited timeout "$((8 * ${SLOWNESS:-1}))" docker exec "$1" head -c "${BYTES:?}" "/etc/$2"; }
