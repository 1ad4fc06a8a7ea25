# shellcheck shell=sh
# Prints the ids by which a stack can recognise this machine, one per line. Changes nothing.
cat /var/lib/dockernet-etcd-*/token 2>/dev/null || :
if command -v docker >/dev/null; then
  {
    docker ps --all --quiet --no-trunc &&
      docker network ls --quiet --no-trunc &&
      docker info --format '{{.Swarm.NodeID}}'
  } </dev/null || echo "engine does not answer"
fi
