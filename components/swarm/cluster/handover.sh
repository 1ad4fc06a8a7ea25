# shellcheck source-path=components/swarm/cluster
# Demotes the former managers, so that a first manager on a new machine can join (rejoin.sh). Runs
# on the manager through which the new machine joins. roles.sh removes the demoted nodes later.
#
# Variables:
#   NODES   one line per node that stays, with the node's id
#   WITHIN  how many seconds to wait for a demotion
. ./formerNodes.sh

SUBJECT="the swarm's former managers"

check() { :; }

up() {
  # A later update, as for a new SSH key, would find NODES outdated.
  if [ "${VERB:?}" != update ]; then demote_former_managers; fi
}

down() { :; }
