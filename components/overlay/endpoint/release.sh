# shellcheck source-path=components/overlay/endpoint
# When Pulumi deletes this script's resource, disconnects the containers with a given label from a
# Docker network, one at a time.
#
# Variables:
#   NETWORK  name of the network
#   LABEL    label of the containers to disconnect, as key=value
. ../../host/library/ownEngine.sh
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh

SUBJECT="containers of network ${NETWORK:?}"

check() { :; }
up() { :; }

# Succeeds even if the network is already gone.
down() {
  local containers container
  containers=$(list_connected_containers "label=${LABEL:?}") || exit
  for container in $containers; do
    disconnect_container "$container"
  done
}

# list_connected_containers FILTER: prints the ids of the network's containers that match a filter
# of `docker ps`, whether or not they run.
list_connected_containers() {
  ask_engine ps --all --quiet --filter "network=$NETWORK" --filter "$1"
}

# disconnect_container ID: succeeds also if something else disconnects the container first.
disconnect_container() {
  local still_connected
  if docker network disconnect --force "$NETWORK" "$1"; then return 0; fi
  still_connected=$(list_connected_containers "id=$1") || exit
  [ -z "$still_connected" ]
}
