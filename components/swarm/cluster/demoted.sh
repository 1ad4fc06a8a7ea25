# shellcheck source-path=components/swarm/cluster
# Waits until a demoted swarm node has replaced its manager certificate with a worker certificate.
# The node keeps the manager certificate for some seconds after the managers list it as demoted. If
# the managers are unreachable in that window, the node rejoins them as a manager and then stops,
# but still counts towards the quorum. A single remaining manager can then never regain a quorum.
#
# Variables:
#   ROLE     the swarm node's intended role, manager or worker
#   REPAIRS  how often roles.sh has run to repair drift; a change makes this script run again
#   WITHIN   how many seconds to wait for the worker certificate
. ../../host/library/ownEngine.sh
. ../../host/library/prelude.sh
. ./await.sh
. ./info.sh

SUBJECT="Swarm mode of this host's Docker engine"

check() { as_root; }

up() {
  local data_folder
  [ "${ROLE:?}" = worker ] || return 0
  data_folder=$(print_engine_data_folder) || refuse "it does not answer; start it first"
  await "${WITHIN:?}" is_worker_certificate "$data_folder/swarm/certificates/swarm-node.crt" ||
    refuse "it has no worker certificate after $WITHIN s; keep the managers running, and try again"
}

down() { :; }

# is_worker_certificate FILE: succeeds if the subject of the file's first certificate has the worker
# role. No Docker API reports the certificate's role, and the host may lack openssl, so grep the
# decoded certificate. After a failure of any of these programs, up merely tries again.
is_worker_certificate() {
  sed -n '/-END/q; /-BEGIN/!p' "$1" | base64 -d | grep -aq swarm-worker
}
