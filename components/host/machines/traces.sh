# Prints the ids by which a stack can recognise this machine, one per line. Changes nothing.
for folder in /var/lib/dockernet-etcd-*; do
  [ -L "$folder" ] || [ -d "$folder" ] || continue
  said=$(LC_ALL=C cat "$folder/token" 2>&1) && echo "$said" && continue
  case $said in
  *"No such file or directory") ;;
  *) echo "token is unreadable" ;;
  esac
done
if command -v docker >/dev/null; then
  {
    docker ps --all --quiet --no-trunc &&
      docker network ls --quiet --no-trunc &&
      docker info --format '{{.Swarm.NodeID}}'
  } </dev/null || echo "engine does not answer"
fi
