# shellcheck source-path=lab/network/capture
. ../../../components/internal/shell/path.sh

# capture COMMAND...: runs COMMAND for as long as a heartbeat line arrives on standard input at
# least every SILENCE_SEC seconds. COMMAND therefore also stops if the caller is killed or the SSH
# connection drops silently.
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
    # tcpdump ignores SIGTERM while it is blocked writing to a dead connection, so send SIGKILL
    # after 3 seconds.
    timeout 3 tail --pid="$capturing" -s 0.05 -f /dev/null || kill -9 "$capturing"
  ) >/dev/null 2>&1 &
  watching=$!
  wait "$capturing"
  code=$?
  kill "$watching" 2>/dev/null
  exit "$code"
}
