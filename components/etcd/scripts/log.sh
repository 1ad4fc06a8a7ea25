# shellcheck source-path=components/etcd/scripts
# Reads the log of the etcd member NAME, from the journal or from the file of nohup.
. ./common.sh

# Prints the last ten lines of the member's log. Skips etcd's usage text, which would push out the
# line that names a wrong flag.
print_last_log_lines() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    journalctl -u "$UNIT" -n 100 -o cat --no-pager 2>/dev/null
  else
    tail -n 100 "$LOG"
  fi | grep -Ev '^( |Usage:|$)' | tail -n 10
}

# Prints the log of the last moments. A member that keeps failing repeats its error every second.
print_recent_log() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    journalctl -u "$UNIT" --since -20s -o cat --no-pager 2>/dev/null
  elif [ -e "$LOG" ]; then
    tail -n 100 "$LOG"
  fi
}

# Prints the position of the log's end, for print_log_since.
print_log_mark() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    date +%s
  elif [ -e "$LOG" ]; then
    wc -c <"$LOG"
  else
    echo 0
  fi
}

# print_log_since MARK
print_log_since() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    journalctl -u "$UNIT" --since "@$1" -o cat --no-pager 2>/dev/null
  elif [ -e "$LOG" ]; then
    tail -c "+$(($1 + 1))" "$LOG"
  fi
}
