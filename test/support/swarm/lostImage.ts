/**
 * A script that takes a service's image from a node. It repeats, because the swarm starts a new
 * task, which holds the image again.
 */
export const losingImageOf = (service: string): string => `
  tasks() { docker ps --quiet --filter label=com.docker.swarm.service.name=${service}; }
  image=$(docker inspect --format '{{.Image}}' "$(tasks | head -n 1)") || exit
  for _ in $(seq 40); do
    docker rm --force $(tasks) || :; docker image rm --force "$image" || :
    docker image inspect "$image" || exit 0; sleep 0.5
  done >/dev/null 2>&1; exit 1`;
