# shellcheck source-path=lab/recovery
# The function remove_node takes a lost node out of its swarm. Runs on a manager with a quorum.
#
# Variable:
#   NODE  the node's id
. ../../components/host/library/engineObjects.sh
. ../../components/swarm/cluster/await.sh

remove_node() {
  local listed_id
  listed_id=$(docker node ls --quiet --filter "id=${NODE:?}") || exit
  [ -n "$listed_id" ] || return 0
  if ! has_no_vote; then
    run_on_objects node "$NODE" node demote
    await 30 has_no_vote || :
  fi
  run_on_objects node "$NODE" node rm --force
}

# False also if the managers do not answer.
has_no_vote() {
  local format='{{with .ManagerStatus}}votes{{end}}'
  local vote
  vote=$(try_on_object node "$NODE" node inspect --format "$format") || return 1
  [ -z "$vote" ]
}
