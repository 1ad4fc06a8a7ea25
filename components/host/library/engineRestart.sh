# The steps of a restart of this host's Docker engine, in the order of their use.

has_engine_lock=

# Waits until no other dockernet script uses the engine (engineInUse.sh), and blocks those scripts
# until this script exits. So a restart interrupts no image load. Sets has_engine_lock.
lock_engine_for_restart() {
  [ -z "$has_engine_lock" ] || return 0
  command -v flock >/dev/null || return 0
  has_engine_lock=yes
  exec 9</run
  if flock --nonblock 9; then return; fi
  echo "waiting for images that this host's engine is loading" >&2
  flock 9
}

restart_docker_service() {
  # Restarts count towards the unit's start limit, so reset systemd's counter.
  systemctl reset-failed docker.service docker.socket 2>/dev/null || true
  # The restart blocks while the engine's cluster store has no quorum.
  timeout 90 systemctl restart docker.service || return
  await_docker_jobs
}

# Waits until systemd has no pending job for docker.service. Docker's post-start script (started.sh)
# may have queued another restart, and live-restore must stay in daemon.json for that restart too.
await_docker_jobs() {
  local job attempts=0
  while [ "$attempts" -lt 180 ]; do
    if job=$(systemctl show -p Job --value docker.service) && [ -z "$job" ]; then return; fi
    attempts=$((attempts + 1))
    sleep 0.5
  done
  return 1
}

# start_containers IDS: starts the containers that ran before the restart.
start_containers() {
  local container
  for container in $1; do
    timeout 60 docker start "$container" >/dev/null 2>&1 ||
      echo "container $container did not come back" >&2
  done
}
