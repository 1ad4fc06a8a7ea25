# shellcheck shell=sh
# await SEC COMMAND...: retries the command until it succeeds, and fails after SEC seconds.
await() {
  end=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 0.5
  done
}
