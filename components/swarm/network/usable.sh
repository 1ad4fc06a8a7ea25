# shellcheck source-path=components/swarm/network
# Waits until a container on this host can join a swarm network. The script tests this by running a
# container, because a worker's engine lists the network only while a container is attached.
#
# Variables:
#   NAME       the network's name
#   ID         the network's id, which the script prints on success
#   ENCRYPTED  true or false
#   IMAGE      an image on this host that contains the command `true`; if empty, no container runs
. ../../host/library/prelude.sh
. ./encryption.sh

SUBJECT="swarm network ${NAME:?}"

check() { require_encryption; }

up() {
  if [ -n "${IMAGE-}" ]; then await_test_container; fi
  echo "${ID:?}"
}

down() { :; }

await_test_container() {
  local output=
  for _ in $(seq 20); do
    if output=$(run_test_container 2>&1); then return 0; fi
    sleep 1
  done
  refuse "no container of $(hostname) can join it: $(echo "$output" | tail -n 1)"
}

run_test_container() {
  timeout 30 docker run --rm --network "$NAME" --entrypoint true "$IMAGE" </dev/null
}
