# shellcheck shell=sh
# Disconnects the containers that carry a label from a Docker network, one at a time. Variables:
# NETWORK, LABEL.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="containers of network ${NETWORK:?}"

check() { :; }
up() { :; }

# A network that is already removed has no containers. A container that was disconnected in the
# meantime is not a failure.
down() {
  engine_says ps --all --quiet --filter "network=$NETWORK" --filter "label=${LABEL:?}"
  for container in $found; do
    docker network disconnect --force "$NETWORK" "$container" || {
      engine_says ps --all --quiet --filter "network=$NETWORK" --filter "id=$container"
      [ -z "$found" ]
    }
  done
}
