# shellcheck shell=sh
# Arguments: PROTOCOL STATE PID... Prints `FILE:LINE` for each process's sockets in that state, and
# for its control groups that name a container. A process that has ended has neither. Changes
# nothing.

protocol=$1 state=$2
shift 2

# To print a table, the kernel searches the connections of all namespaces. So empty ones are
# skipped, and the others read in parallel. Writing line by line keeps their outputs apart.
# shellcheck disable=SC2016
for pid in "$@"; do printf '/proc/%s/net/sockstat\n/proc/%s/net/sockstat6\n' "$pid" "$pid"; done |
  xargs grep -silE "^${protocol}6?: inuse [1-9]" |
  sed "s/sockstat/$protocol/" |
  xargs -r -P 4 -n 16 sh -c 'grep -sH "$0" "$@" | while read -r line; do echo "$line"; done' ":0000 $state "
printf '/proc/%s/cgroup\n' "$@" | xargs grep -sHE '[0-9a-f]{64}' || :
