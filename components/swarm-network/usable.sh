# shellcheck shell=sh
# Waits until a container on this host can join a swarm network. The script tests this by running a
# container, because a worker's engine lists the network only while a container is attached.
#
# Variables:
#   NAME       the network's name
#   ID         the network's id, which the script prints on success
#   ENCRYPTED  true or false
#   IMAGE      an image on this host that contains the command `true`; if empty, no container runs
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/swarm-network/encryption.sh
. ./encryption.sh

SUBJECT="swarm network ${NAME:?}"

check() { require_encryption; }
down() { :; }

up() {
  for _ in $(seq 20); do
    if [ -z "${IMAGE-}" ] || said=$(timeout 30 docker run --rm --network "$NAME" --entrypoint true "$IMAGE" </dev/null 2>&1); then
      echo "${ID:?}"
      return
    fi
    sleep 1
  done
  refuse "no container of $(hostname) can join it: $(echo "$said" | tail -n 1)"
}
