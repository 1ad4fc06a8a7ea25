# shellcheck source-path=components/swarm/service
# Prints as `KEY JSON` lines the swarm's nodes, and the tasks that the managers remember for a
# service. Runs on a manager, and changes nothing.
#
# Variables:
#   NAME  the service's name; the service need not exist
. ../../host/library/engineObjects.sh
set -eu

node_ids=$(docker node ls --quiet)
run_on_objects node "$node_ids" node inspect --format 'node {{json .}}'

services=$(docker service ls --format '{{.Name}}')
for service in $services; do
  [ "$service" = "${NAME:?}" ] || continue
  task_ids=$(run_on_objects service "$NAME" service ps --quiet)
  # The managers delete the old tasks of a failing service at any moment.
  run_on_objects task "$task_ids" inspect --type task --format 'task {{json .}}'
done
