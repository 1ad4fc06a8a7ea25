# await SEC COMMAND...: retries the command until it succeeds, and fails after SEC seconds. Exits
# the script if the clock cannot be read, because a caller may take a timeout for a finding.
await() {
  # The command sees these variables, so their names must not hide the command's own.
  local await_now await_deadline
  await_now=$(date +%s) || exit
  await_deadline=$((await_now + $1))
  shift
  until "$@"; do
    await_now=$(date +%s) || exit
    [ "$await_now" -lt "$await_deadline" ] || return 1
    sleep 0.5
  done
}
