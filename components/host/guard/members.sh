# shellcheck source-path=components/host/guard
# Finds the cluster that this host's engine is in now, which may differ from the declared cluster.
# The guard drops the packets of undeclared machines, so guard.sh must know the real members before
# it closes the ports. Nothing in this file changes the host.
#
# A doubt is a reason to leave the ports open, in words for the user. A claim is a file in which a
# stack has asked for the guard on this host (rules.sh).
#
# Variables:
#   KIND       swarm, or store for engines that find each other through a cluster store (etcd)
#   ADDRESSES  this host's declared address in the cluster, and in a swarm also its data address
. ../library/engineObjects.sh
. ../library/gossip.sh
. ../library/advertised.sh
. ../library/shown.sh
. ./rules.sh

# Sets these variables:
#   is_in_cluster     `no` if the engine is in no swarm (KIND swarm), or has not got a cluster store
#                     from dockernet (KIND store). Otherwise `yes`, also if the engine is stopped
#   member_addresses  the members that this engine knows of; empty if they cannot be listed, or if
#                     the engine is in no cluster, or the cluster is in doubt
#   cluster_doubt     why the cluster may not be the declared cluster; otherwise empty
#   silence_doubt     why the engine cannot tell its members; otherwise empty
# shellcheck disable=SC2034 # used by the including script
read_cluster() {
  is_in_cluster=yes
  member_addresses=
  cluster_doubt=
  silence_doubt=
  case ${KIND:?} in
  swarm) read_swarm_cluster ;;
  store) read_store_cluster ;;
  esac
}

# The part of read_cluster for a swarm.
# shellcheck disable=SC2034 # used by the including script
read_swarm_cluster() {
  local advertised # "ADDRESS DATA_ADDRESS" of the engine in its swarm; empty without a swarm
  if ! advertised=$(print_swarm_addresses 2>/dev/null); then
    set_doubt_unless_claimed "the engine does not answer; start the engine"
  elif [ -z "$advertised" ]; then
    is_in_cluster=no
    if may_be_in_store_cluster; then
      cluster_doubt="the engine is in a cluster that is no swarm"
    fi
  elif ! is_swarm_made_by_dockernet; then
    cluster_doubt="the engine is in a swarm that dockernet did not make"
  elif [ "$advertised" != "${ADDRESSES:?}" ]; then
    cluster_doubt="the swarm uses the address ${advertised% *} and the data address ${advertised#* }; declare these addresses"
  elif ! member_addresses=$(list_swarm_members); then
    member_addresses=
    set_doubt_unless_claimed "the engine cannot list the swarm's nodes; docker info says why"
  fi
}

# The part of read_cluster for a cluster store. An engine hangs while its store has no quorum, so
# this function does not ask the engine.
# shellcheck disable=SC2034 # used by the including script
read_store_cluster() {
  # dockernet creates this folder when it gives the engine a cluster store.
  if [ ! -d /var/lib/dockernet-cluster-store ]; then
    is_in_cluster=no
    if is_gossiping; then # True if dockerd listens on port 7946, as every member of a cluster does.
      cluster_doubt="the engine is in a cluster that dockernet did not make"
    fi
  elif is_gossiping; then
    # The live engines are in Docker's log. Without the log, the members count as unknown.
    member_addresses=$(list_gossip_peers) || member_addresses=
  else
    set_doubt_unless_claimed "the engine has not joined the other engines; start the engine and etcd"
  fi
}

# set_doubt_unless_claimed DOUBT: sets silence_doubt. Also sets cluster_doubt, unless this host
# already has a claim: a cluster that has worked behind the guard must not lose the guard because
# its engine is stopped.
# shellcheck disable=SC2034 # used by the including script
set_doubt_unless_claimed() {
  local claims
  silence_doubt=$1
  claims=$(print_claims) || exit # The text of all stacks' claims on this host.
  [ -n "$claims" ] || cluster_doubt=$1
}

# For an engine outside a swarm: succeeds if the engine gossips, and has a cluster store or does not
# say whether it has one. Without a store, the gossip is merely left over from a former swarm
# (swarm/cluster/stuckGossip.sh).
may_be_in_store_cluster() {
  local store
  is_gossiping || return 1 # True if dockerd listens on port 7946.
  store=$(print_cluster_store) || return 0
  [ -n "$store" ]
}

# Succeeds if the engine's data folder has the folder that dockernet creates for a swarm node. Exits
# the script if the engine does not answer.
is_swarm_made_by_dockernet() {
  local data_folder
  data_folder=$(ask_engine info --format '{{.DockerRootDir}}') || exit
  # Some versions of docker succeed without an engine, and then print no error either.
  [ -n "$data_folder" ] || refuse_unanswered ""
  [ -d "$data_folder/dockernet-swarm" ]
}

# Prints the addresses of the swarm's nodes, as far as this node knows them, possibly with repeats.
# Only a manager knows all nodes. A worker knows the managers, and the nodes of its networks. Fails
# unless the node is active, and answers. try_engine runs docker with a time limit.
list_swarm_members() {
  local format='{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}'
  local answer state is_manager manager_endpoints endpoint
  answer=$(try_engine info --format "$format {{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}") ||
    return
  read -r state is_manager manager_endpoints <<EOT
$answer
EOT
  [ "$state" = active ] || return 1
  for endpoint in $manager_endpoints; do echo "${endpoint%:*}"; done
  case $is_manager in
  true) list_node_addresses ;;
  false) list_network_peers ;;
  *) return 1 ;;
  esac
}

list_node_addresses() {
  local node_ids
  node_ids=$(try_engine node ls --quiet) || return
  try_on_objects node "$node_ids" node inspect --format '{{.Status.Addr}}'
}

# Prints the addresses of the nodes that share a network of the swarm with this node.
list_network_peers() {
  local network_ids
  network_ids=$(try_engine network ls --quiet --filter scope=swarm) || return
  try_on_objects network "$network_ids" network inspect --format '{{range .Peers}}{{.IP}} {{end}}'
}
