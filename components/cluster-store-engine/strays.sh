# shellcheck shell=sh
# Threads of a Docker engine in a deleted network namespace.

# strays PID: prints the number of such threads of the engine with this process id; 0 if it cannot
# be inspected. When the last container of an overlay network on a host stops, engines before 23.0
# leave the thread that watched the network in its namespace, and whatever later runs on that thread
# has no connectivity (https://github.com/moby/libnetwork/issues/1838). Docker keeps the namespaces
# in use in /var/run/docker/netns.
strays() {
  # A thread may end meanwhile, and the readlink of uutils would skip all that follow it.
  threads=$(stat -L -c 'net:[%i]' "/proc/$1/task"/*/ns/net 2>/dev/null || :)
  # The engine's own is that of most threads: the first one may be the one that watches a network.
  known=$(echo "$threads" | sort | uniq -c | sort -rn | sed -n '1s/.* //p')
  # On an engine that has run no container yet there are no such files, and stat fails.
  echo "$threads" | grep -Fxvc -e "$known" -e "$(stat -L -c 'net:[%i]' /var/run/docker/netns/* 2>/dev/null || :)" || :
}
