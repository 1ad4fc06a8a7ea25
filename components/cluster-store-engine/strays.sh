# shellcheck shell=sh
# Detects dockerd threads that are stuck in a deleted network namespace.

# strays PID: prints how many threads of the dockerd process PID are in a deleted network namespace,
# or 0 if the process cannot be inspected. When the last container of an overlay network on a host
# stops, Docker before 23.0 leaves the thread that watched the network in the network's namespace.
# Any code that later runs on that thread has no connectivity
# (https://github.com/moby/libnetwork/issues/1838). Namespaces that are still in use are listed in
# /var/run/docker/netns.
strays() {
  # Read the network namespace of each dockerd thread with stat instead of readlink: if a thread
  # exits meanwhile, the readlink of uutils (Rust coreutils) skips all remaining threads.
  threads=$(stat -L -c 'net:[%i]' "/proc/$1/task"/*/ns/net 2>/dev/null || :)
  # Take the network namespace that most threads are in as dockerd's own. The main thread is not
  # reliable, because the main thread may have entered an overlay network's namespace to watch it.
  known=$(echo "$threads" | sort | uniq -c | sort -rn | sed -n '1s/.* //p')
  # Ignore a failure of stat: /var/run/docker/netns has no files until the engine has run a
  # container.
  echo "$threads" | grep -Fxvc -e "$known" -e "$(stat -L -c 'net:[%i]' /var/run/docker/netns/* 2>/dev/null || :)" || :
}
