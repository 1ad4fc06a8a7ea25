# shellcheck shell=sh
# shellcheck source=components/host-script/path.sh
. ../../../components/host-script/path.sh

# capture COMMAND...: runs a command as long as lines arrive on standard input, one in SILENCE_SEC
# at least. So it also ends when the caller is killed, or a connection is lost without notice.
capture() {
  command -v tcpdump >/dev/null || {
    echo "tcpdump is not installed; install it there" >&2
    exit 1
  }
  exec 3<&0
  "$@" 3<&- &
  capturing=$!
  (
    while [ -n "$(timeout "${SILENCE_SEC:?}" head -n 1 <&3)" ]; do :; done
    kill "$capturing"
    # It ignores that while it waits for a lost connection to take its output.
    timeout 3 tail --pid="$capturing" -s 0.05 -f /dev/null || kill -9 "$capturing"
  ) >/dev/null 2>&1 &
  watching=$!
  wait "$capturing"
  code=$?
  kill "$watching" 2>/dev/null
  exit "$code"
}
