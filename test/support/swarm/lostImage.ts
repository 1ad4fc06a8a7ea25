/**
 * Returns a script that deletes a Swarm service's image from a node. The script retries, because
 * the swarm keeps starting new tasks, and Docker cannot delete an image that a running task uses.
 * Docker does delete the image of a task that has yet to start, so that task must go too.
 */
export const losingImageOf = (service: string): string => `
  tasks() { docker ps --quiet --filter label=com.docker.swarm.service.name=${service} "$@"; }
  image=$(docker inspect --format '{{.Image}}' "$(tasks | head -n 1)") || exit
  for _ in $(seq 40); do
    docker rm --force $(tasks) || :
    docker image rm --force "$image" || :
    if ! docker image inspect "$image"; then
      docker rm --force $(tasks --all) || :
      exit 0
    fi
    sleep 0.5
  done >/dev/null 2>&1
  exit 1`;
