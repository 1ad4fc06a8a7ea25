# shellcheck shell=sh
# Finds the cluster that this host's engine is in now, which may differ from the declared cluster.
# survey_swarm and survey_store only read, and set these variables:
#   is_running  not empty if the engine is in a cluster
#   members     the addresses of the cluster's members; empty if the engine cannot list them
#   doubt       why the cluster may not be the declared cluster; otherwise empty
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/host-script/gossip.sh
. ../host-script/gossip.sh
# shellcheck source=components/host-script/advertised.sh
. ../host-script/advertised.sh
# shellcheck source=components/host-script/shown.sh
. ../host-script/shown.sh

# shellcheck disable=SC2034 # used by the including script
survey_swarm() {
  is_running=yes members='' doubt=''
  if ! advertised=$(print_swarm_addresses 2>/dev/null); then
    doubt_unless_claimed "the engine does not answer; start the engine"
  elif [ -z "$advertised" ]; then
    is_running=
    # Without a cluster store, the gossip is left from a former swarm (swarm-cluster/stuckGossip.sh).
    if is_gossiping && may_have_store; then doubt="the engine is in a cluster that is no swarm"; fi
  elif engine_says info --format '{{.DockerRootDir}}' && [ ! -d "${found?}/dockernet-swarm" ]; then
    doubt="the engine is in a swarm that dockernet did not make"
  elif [ "$advertised" != "${ADDRESSES:?}" ]; then
    doubt="the swarm uses the address ${advertised% *} and the data address ${advertised#* }; declare these addresses"
  elif ! members=$(swarm_members); then
    members=
    doubt_unless_claimed "the engine cannot list the swarm's nodes; docker info says why"
  fi
}

may_have_store() {
  store=$(print_cluster_store) || return 0
  [ -n "$store" ]
}

# Only a manager knows all nodes. A worker knows the managers, and the nodes of its networks.
swarm_members() {
  asked info --format '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}} {{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}' || return
  echo "${found#* * }" | sed 's/:[0-9]* / /g'
  # shellcheck disable=SC2086 # one word an id
  case $found in
  "active true "*) asked node ls --quiet && asked node inspect --format '{{.Status.Addr}}' $found ;;
  "active false "*)
    asked network ls --quiet --filter scope=swarm &&
      { [ -z "$found" ] || asked network inspect --format '{{range .Peers}}{{.IP}} {{end}}' $found; }
    ;;
  *) false ;;
  esac && echo "$found"
}

# An engine hangs while its cluster store has no quorum, so this function does not ask the engine.
# shellcheck disable=SC2034 # used by the including script
survey_store() {
  is_running=yes members='' doubt=''
  if [ ! -d /var/lib/dockernet-cluster-store ]; then
    is_running=
    if is_gossiping; then doubt="the engine is in a cluster that dockernet did not make"; fi
  elif is_gossiping; then
    members=$(list_gossip_peers)
  else
    doubt_unless_claimed "the engine has not joined the other engines; start the engine and etcd"
  fi
}

# A cluster that has worked behind the guard must not lose the guard to a stopped engine.
# shellcheck disable=SC2034 # used by the including script
doubt_unless_claimed() { [ -n "$(all_claims)" ] || doubt=$1; }
