# Prints the ids by which a stack can recognise this machine, one per line, and a line `volume NAME`
# for each volume. Changes nothing.
#
# Variables:
#   TOKEN  optional: the token of an etcd cluster. If this machine has that token, the script does
#          not ask the engine, which hangs while its cluster store has no quorum.
for folder in /var/lib/dockernet-etcd-*; do
  [ -L "$folder" ] || [ -d "$folder" ] || continue
  if said=$(LC_ALL=C cat "$folder/token" 2>&1); then
    echo "$said"
    if [ -n "$said" ] && [ "$said" = "${TOKEN-}" ]; then exit 0; fi
    continue
  fi
  case $said in
  *"No such file or directory") ;;
  *) echo "token is unreadable" ;;
  esac
done
if command -v docker >/dev/null; then
  {
    docker ps --all --quiet --no-trunc &&
      docker network ls --quiet --no-trunc &&
      docker volume ls --format 'volume {{.Name}}' &&
      docker info --format '{{.Swarm.NodeID}}'
  } </dev/null || echo "engine does not answer"
else
  echo "no engine"
fi
