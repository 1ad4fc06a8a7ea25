# shellcheck source-path=lab/recovery
# The function remove_node takes a lost node out of its swarm. Runs on a manager with a quorum.
#
# Variable:
#   NODE  the node's id
. ../../components/swarm/cluster/await.sh

remove_node() {
  local listed_id
  listed_id=$(docker node ls --quiet --filter "id=${NODE:?}") || exit
  [ -n "$listed_id" ] || return 0
  if ! has_no_vote; then
    docker node demote "$NODE"
    await 30 has_no_vote || :
  fi
  docker node rm --force "$NODE"
}

# False also if the managers do not answer.
has_no_vote() {
  local vote
  vote=$(docker node inspect --format '{{with .ManagerStatus}}votes{{end}}' "$NODE") || return 1
  [ -z "$vote" ]
}
