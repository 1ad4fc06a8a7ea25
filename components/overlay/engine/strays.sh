# shellcheck source-path=components/overlay/engine
# Detects stray threads: dockerd threads that are stuck in a deleted network namespace. When the
# last container of an overlay network on a host stops, Docker before 23.0 leaves the thread that
# watched the network in the network's namespace. Any code that later runs on that thread has no
# connectivity (https://github.com/moby/libnetwork/issues/1838).
. ../../host/library/text.sh

# print_stray_thread_count PID: prints 0 also if the dockerd process PID cannot be inspected.
print_stray_thread_count() {
  local thread_namespaces own_namespace other_namespaces live_namespaces
  # stat fails for a thread that exits meanwhile, but still prints the others. The readlink of
  # uutils (Rust coreutils) would skip all remaining threads.
  thread_namespaces=$(print_namespace_ids "/proc/$1/task"/*/ns/net) || :
  # Take the namespace that most threads are in as dockerd's own. The main thread is not reliable,
  # because the main thread may have entered an overlay network's namespace to watch it.
  own_namespace=$(print_most_frequent_line "$thread_namespaces") || return
  other_namespaces=$(select_lines "$thread_namespaces" -Fxv -e "$own_namespace") || return
  if [ -z "$other_namespaces" ]; then
    echo 0
    return 0
  fi
  live_namespaces=$(list_live_namespaces) || return
  select_lines "$other_namespaces" -Fxvc -e "$live_namespaces"
}

# print_namespace_ids FILE...
print_namespace_ids() { stat -L -c 'net:[%i]' "$@" 2>/dev/null; }

# print_most_frequent_line TEXT
print_most_frequent_line() {
  echo "$1" | awk '++count[$0] > highest { highest = count[$0]; line = $0 } END { print line }'
}

# Prints the ids of the namespaces that the engine still uses. An incomplete list would make healthy
# threads look stray, so this tries again if a namespace is deleted while stat runs.
list_live_namespaces() {
  local ids
  for _ in 1 2 3 4 5; do
    set -- /var/run/docker/netns/*
    if ids=$(print_namespace_ids "$@"); then
      echo "$ids"
      return 0
    fi
    # The folder has no files until the engine has run a container.
    [ "$1" != '/var/run/docker/netns/*' ] || return 0
  done
  echo "the network namespaces in /var/run/docker/netns cannot be read" >&2
  return 1
}
