# Prints as `KEY JSON` lines the swarm's nodes, and the tasks that the managers remember for a
# service. Runs on a manager, and changes nothing.
#
# Variables:
#   NAME  the service's name; the service need not exist
set -eu

node_ids=$(docker node ls --quiet)
# shellcheck disable=SC2086 # one word a node
docker node inspect --format 'node {{json .}}' $node_ids

services=$(docker service ls --format '{{.Name}}')
for service in $services; do
  [ "$service" = "${NAME:?}" ] || continue
  task_ids=$(docker service ps --quiet "$NAME")
  # shellcheck disable=SC2086 # one word a task
  [ -z "$task_ids" ] || docker inspect --type task --format 'task {{json .}}' $task_ids
done
