# shellcheck shell=sh
# Creates and removes an overlay network in the cluster store of this host's engine.
#
# Variables:
#   NAME             name of the network
#   SUBNET           IPv4 subnet of the network
#   LABELS           labels of the network, one per line
#   STORE            the cluster store URL that the engine must report
#   CLUSTER          token of the etcd cluster that serves as the store
#   ADDRESS          the address that this engine advertises (the cluster store's endpoints.sh)
#   ADDRESSES        the addresses of all live engines (the cluster store's endpoints.sh)
#   MTU, OTHER_MTUS  the configured MTU and the other hosts' MTUs (mtu.sh)
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/overlay-network/named.sh
. ./named.sh
# shellcheck source=components/cluster-store-engine/endpoints.sh
. ../cluster-store-engine/endpoints.sh
# shellcheck source=components/overlay-network/settled.sh
. ./settled.sh
# shellcheck source=components/overlay-network/moved.sh
. ./moved.sh
# shellcheck source=components/overlay-network/mtu.sh
. ./mtu.sh

SUBJECT="overlay network ${NAME:?}"

ours() {
  network '{{.Driver}} {{.Scope}}{{range .IPAM.Config}} {{.Subnet}}{{end}}' && [ "$found" = "overlay global ${SUBNET:?}" ] && has_labels
}

check() {
  store=$(print_cluster_store) || refuse "the engine does not answer"
  [ "${store% *}" = "${STORE:?}" ] || refuse "the engine has ${store:-no cluster store}, expected $STORE"
  if network '{{.Id}}' && ! ours; then refuse_foreign_object network "$NAME"; fi
}

up() {
  settle
  if network '{{.Id}}'; then
    id=$found
    release_endpoints "$id"
    follow_moves "$id"
    echo "$id"
  else
    # shellcheck disable=SC2046 # one word a label, which has no spaces
    engine network create --driver overlay --subnet "$SUBNET" $(mtu_options) $(label_options) "$NAME"
  fi
}

holds() {
  if network '{{.Id}}'; then
    if [ "$found" != "$PULUMI_COMMAND_STDOUT" ]; then
      ours || refuse_foreign_object network "$NAME"
      lost "it was recreated"
    fi
    settled_holds
    return
  fi
  # Ask etcd directly before reporting the network as missing: Docker also reports "not found" when
  # the engine runs without its store, or when etcd has no quorum.
  networks=$(store ls --quorum --recursive /) || refuse "the engine does not show it, and its store does not answer"
  case $networks in *"/network/$PULUMI_COMMAND_STDOUT"*) ;; *) lost "it is missing" ;; esac
  settled_holds
  refuse "its store has it, and the engine does not show it"
}

down() {
  if ours && network '{{.Id}}'; then
    release_endpoints "$found"
    engine network rm "$NAME" >/dev/null
  fi
}
