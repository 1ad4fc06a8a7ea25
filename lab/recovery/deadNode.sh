# shellcheck shell=sh
# The function remove_node takes a lost node out of its swarm. Runs on a manager with a quorum.
#
# Variable:
#   NODE  the node's id
# shellcheck source=components/swarm-cluster/await.sh
. ../../components/swarm-cluster/await.sh

has_no_vote() { vote=$(docker node inspect --format '{{with .ManagerStatus}}votes{{end}}' "${NODE:?}") && [ -z "$vote" ]; }

remove_node() {
  listed=$(docker node ls --quiet --filter "id=${NODE:?}")
  [ -n "$listed" ] || return 0
  if ! has_no_vote; then
    docker node demote "$NODE"
    await 30 has_no_vote || :
  fi
  docker node rm --force "$NODE"
}
