# shellcheck source-path=components/overlay/engine
# Starts a Docker engine that has a cluster store. engine.sh installs this script on the host, and
# puts it in front of dockerd's command line in ExecStart. So the arguments are that command line.
#
# The script runs without `set -e`, because the engine must start even if a step fails.
. ./daemon.sh
. ./unrestored.sh

launch_engine() {
  local new_version
  new_version=$(print_version_without_stores "$@") # Empty unless dockerd is 23.0 or newer.
  # A newer engine would not start with the store's flags, and nor would any container of the host.
  if [ -n "$new_version" ]; then
    echo "dockernet: Docker $new_version has no cluster stores, so it starts without the overlay networks in etcd" >&2
    exec_without_store "$@"
  fi
  if [ -e "$UNRESTORED_MARK" ]; then
    drop_unrestored_endpoints "$@"
    rm "$UNRESTORED_MARK"
  fi
  exec "$@"
}

# exec_without_store COMMAND_WORD...: replaces this shell with the command, without the flags of the
# cluster store.
exec_without_store() {
  local dockerd word
  dockerd=$(print_dockerd_path "$@")
  for word; do
    shift
    case $word in
    --cluster-store=* | --cluster-store-opt=* | --cluster-advertise=*) ;;
    /*bin/dockerd) set -- "$@" "$dockerd" ;;
    *) set -- "$@" "$word" ;;
    esac
  done
  exec "$@"
}

# drop_unrestored_endpoints COMMAND_WORD...: runs the engine once without the store, because the
# engine deletes its records of endpoints if it does not find their network.
drop_unrestored_endpoints() {
  local engine_pid
  echo "dockernet: starting Docker once without its cluster store, to drop overlay endpoints that it cannot restore" >&2
  # Sockets may be named in daemon.json or on the command line, but not in both.
  if ! grep -qs '"hosts"' /etc/docker/daemon.json; then
    export DOCKER_HOST=unix:///run/dockernet-unseen.sock
  fi
  exec_on_private_socket "$@" &
  engine_pid=$!
  # systemd stops only the unit's main process, which is this shell.
  trap 'kill "$engine_pid"; wait; exit' TERM
  await_answer_or_exit "$engine_pid"
  kill "$engine_pid" 2>/dev/null
  wait
  trap - TERM
  unset DOCKER_HOST
}

# exec_on_private_socket COMMAND_WORD...: like exec_without_store, but replaces the command's
# sockets with DOCKER_HOST. Otherwise clients would conclude that the store's networks are deleted.
exec_on_private_socket() {
  local word previous_word=
  for word; do
    shift
    case "$previous_word $word" in
    '-H '* | '--host '*) ;;                 # The word is the value of a socket flag.
    *' -H'* | *' --host' | *' --host='*) ;; # The word is a socket flag.
    *) set -- "$@" "$word" ;;
    esac
    previous_word=$word
  done
  # systemd must not take this engine's start for the start of the unit.
  unset NOTIFY_SOCKET
  exec_without_store "$@" ${DOCKER_HOST:+"--host=$DOCKER_HOST"}
}

# await_answer_or_exit PID: waits until the engine answers or its process has ended.
await_answer_or_exit() {
  for _ in $(seq 100); do
    kill -0 "$1" 2>/dev/null || return 0
    if timeout 30 docker version >/dev/null 2>&1; then return 0; fi
    sleep 0.3
  done
}

launch_engine "$@"
