# shellcheck shell=sh
# Creates an overlay network in a swarm. The script runs on a manager.
#
# Variables:
#   NAME        the network's name
#   SUBNET      the network's subnet; may be empty
#   ATTACHABLE  true or false
#   ENCRYPTED   true or false
#   INTERNAL    true or empty
#   MTU         the MTU between the hosts; may be empty (see mtu.sh)
#   OTHER_MTUS  the MTUs of the other hosts; may be empty
#   LABELS      the network's labels, one per line
#   CLUSTER     the id of the swarm
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/overlay-network/named.sh
. ../overlay-network/named.sh
# shellcheck source=components/host-script/shown.sh
. ../host-script/shown.sh
# shellcheck source=components/overlay-network/mtu.sh
. ../overlay-network/mtu.sh
# shellcheck source=components/swarm-network/encryption.sh
. ./encryption.sh
# shellcheck source=components/swarm-cluster/manager.sh
. ../swarm-cluster/manager.sh

SUBJECT="swarm network ${NAME:?}"

ours() {
  network '{{.Driver}} {{.Scope}}' && [ "$found" = "overlay swarm" ] && has_labels
}

check() {
  : "${CLUSTER:?}"
  require_encryption
  require_manager
  if network '{{.Id}}' && ! ours; then refuse_foreign_object network "$NAME"; fi
}

up() {
  if network '{{.Id}}'; then
    echo "$found"
    return
  fi
  set -- --driver overlay
  if [ -n "${SUBNET-}" ]; then set -- "$@" --subnet "$SUBNET"; fi
  if [ "${ATTACHABLE:?}" = true ]; then set -- "$@" --attachable; fi
  if [ -n "${INTERNAL-}" ]; then set -- "$@" --internal; fi
  if [ "${ENCRYPTED:?}" = true ]; then set -- "$@" --opt encrypted; fi
  # shellcheck disable=SC2046 # one word a label, which has no spaces
  engine network create "$@" $(mtu_options) $(label_options) "$NAME"
}

holds() {
  require_manager
  network '{{.Id}}' || lost "it is missing"
  [ "$found" != "$PULUMI_COMMAND_STDOUT" ] || return 0
  ours || refuse_foreign_object network "$NAME"
  lost "it was recreated"
}

# down: removes the network, retrying because the tasks of a removed service keep the network in use
# for a while.
down() {
  if ! in_swarm; then return; fi
  for _ in $(seq 60); do
    if ! ours; then return; fi
    said=$(engine network rm "$NAME" 2>&1) || :
    sleep 0.5
  done
  if ours; then refuse "it is still in use: $(echo "$said" | tail -n 1)"; fi
}
