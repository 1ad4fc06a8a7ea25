# shellcheck shell=sh
# The parts of a restart of this host's Docker engine, in the order of their use: await_unused,
# restart_service and start_again.

# Waits until systemd has no pending job for docker.service. Docker's post-start script (started.sh)
# may have queued another restart, and live-restore must stay in daemon.json for that restart too.
await_idle() {
  for _ in $(seq 180); do
    if [ -z "$(systemctl show -p Job --value docker.service)" ]; then return; fi
    sleep 0.5
  done
  return 1
}

# await_unused takes an exclusive lock on /run, so that a restart of Docker interrupts no image
# load. The function waits until no other dockernet script uses the engine (engineInUse.sh), and
# blocks those scripts until this script exits.
unused=
await_unused() {
  if [ "$unused" = yes ] || ! command -v flock >/dev/null; then return; fi
  unused=yes
  exec 9</run
  flock --nonblock 9 || {
    echo "waiting for images that this host's engine is loading" >&2
    flock 9
  }
}

restart_service() {
  # Reset systemd's start counter, because restarts count towards the unit's start limit. The
  # restart needs a timeout, because it blocks while the engine's cluster store has no quorum.
  systemctl reset-failed docker.service docker.socket 2>/dev/null || true
  timeout 90 systemctl restart docker.service && await_idle
}

# start_again CONTAINERS: starts the containers that ran before the restart.
start_again() {
  for container in $1; do
    timeout 60 docker start "$container" >/dev/null 2>&1 || echo "container $container did not come back" >&2
  done
}
