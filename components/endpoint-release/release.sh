# shellcheck shell=sh
# When Pulumi deletes this script's resource, disconnects the containers with a given label from a
# Docker network, one at a time.
#
# Variables:
#   NETWORK  name of the network
#   LABEL    label of the containers to disconnect, as key=value
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="containers of network ${NETWORK:?}"

check() { :; }
up() { :; }

# Succeeds even if the network is already gone, or if something else disconnects a container first.
down() {
  engine_says ps --all --quiet --filter "network=$NETWORK" --filter "label=${LABEL:?}"
  for container in $found; do
    docker network disconnect --force "$NETWORK" "$container" || {
      engine_says ps --all --quiet --filter "network=$NETWORK" --filter "id=$container"
      [ -z "$found" ]
    }
  done
}
