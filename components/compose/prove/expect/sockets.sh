# Usage: sockets.sh PID CONTAINER_ID
# Prints the TCP sockets of a container's network namespace, after the line `visible`. Prints nothing
# if PID is not the container's process here, as when the engine runs on another machine. Only reads.

pid=$1 container_id=$2

grep -qsF -e "$container_id" "/proc/$pid/cgroup" || exit 0
echo visible
cat "/proc/$pid/net/tcp" || exit
[ ! -e "/proc/$pid/net/tcp6" ] || cat "/proc/$pid/net/tcp6"
