# Usage: sockets.sh PROTOCOL STATE PID...
# For each PID, prints the /proc/PID/net lines of the sockets in STATE, and the /proc/PID/cgroup
# lines that contain a container ID. Each line has the form `FILE:LINE`. A process that has exited
# produces no lines. The script changes nothing on the host.

protocol=$1 state=$2
shift 2

# Reading a socket table is slow, because the kernel scans the connections of all namespaces. So
# skip the tables that sockstat shows as empty, and read the remaining tables in parallel. The
# parallel readers write line by line so that their output does not get mixed within a line.
# shellcheck disable=SC2016
for pid in "$@"; do printf '/proc/%s/net/sockstat\n/proc/%s/net/sockstat6\n' "$pid" "$pid"; done |
  xargs grep -silE "^${protocol}6?: inuse [1-9]" |
  sed "s/sockstat/$protocol/" |
  xargs -r -P 4 -n 16 sh -c 'grep -sH "$0" "$@" | while read -r line; do echo "$line"; done' ":0000 $state "
printf '/proc/%s/cgroup\n' "$@" | xargs grep -sHE '[0-9a-f]{64}' || :
