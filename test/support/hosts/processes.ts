/**
 * A script that prints the ids that change if a host's engine, etcd member or any container is
 * restarted or replaced.
 */
export const PROCESS_IDS = `for program in dockerd etcd; do echo "$program $(pidof $program)"; done
  if command -v docker >/dev/null; then
    docker ps --quiet | xargs -r docker inspect --format "{{.Name}} {{.Id}} {{.State.Pid}}" | sort
  fi`;
