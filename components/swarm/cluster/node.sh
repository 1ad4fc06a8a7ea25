# shellcheck source-path=components/swarm/cluster
# Makes this host's Docker engine a node of a swarm. The first manager creates the swarm, and the
# other nodes join that manager. `up` prints the line `node ID`, and on the first manager also the
# lines `cluster ID` and `token TOKEN`.
#
# Verbs, in addition to the verbs of verbs.sh:
#   look NAME...  runs the read-only checks `engine` and `address` (see look.sh). Needs ADDRESS and
#                 DATA_ADDRESS.
#   owned         prints this host's swarm node once for each stack that declares the node (see
#                 owned.sh). Needs no variables.
#
# Variables of every node:
#   ADDRESS       the address that the node advertises to the other nodes
#   DATA_ADDRESS  the address to which the other nodes send VXLAN packets
#   OWNER         the owner mark, as project/stack; may be empty
#   STACK         the project/stack of the program (see stacks.sh); by default OWNER
#   FORMER_OWNER  the stack's name in stacks.sh before its last change; may be empty
#   REATTACH      the text of reattach.sh (see reattachUnit.sh)
#   PEERS         the addresses of other hosts that must stay reachable (see subnets.sh)
#
# Variables of the first manager, which creates the swarm:
#   DATA_PORT     the UDP port for VXLAN
#   POOLS         the address pools for networks that set no subnet; may be empty
#   POOL_PREFIX   the prefix length of each subnet from POOLS
#   OTHERS        the addresses of the other managers
#   NODES         the addresses of all nodes
#   NODE_NETWORKS the networks that a swarm without POOLS avoids (see nodeNetworks.sh)
#
# Variables of all other nodes:
#   JOIN          the address of the first manager
#   CLUSTER       the id of the swarm to join
#   TOKEN         the join token
#   REMOVED       the id of this engine's node, if the managers have removed that node; may be empty
. ../../host/library/ownEngine.sh
. ./membership.sh
. ./create.sh
. ../../host/library/look.sh
. ../../host/library/owned.sh
. ./reattachUnit.sh
. ./users.sh

check() {
  as_root
  check_engine # Sets swarm_state, which is `inactive` if the engine is in no swarm.
  check_address
  check_kept_settings
}

up() {
  if [ "$swarm_state" = inactive ]; then
    with_stacks_lock mark_node_as_ours
  else
    existed
  fi
  if [ -s "$STATE/kept" ]; then : >"$STATE/kept"; fi
  leave_if_removed
  await_swarm
  if [ "$swarm_state" = inactive ]; then
    create_gwbridge_clear_of_peers # Keeps Docker's bridge for the swarm from hiding the PEERS.
  elif ! is_in_declared_swarm; then
    leave_other_swarm
  fi
  restart_if_gossip_is_stuck "$swarm_state"
  if [ "$swarm_state" = inactive ]; then create_or_join_swarm; fi
  add_reattach_unit # Starts the containers that miss their swarm network after a reboot.
  if is_first_manager; then
    print_join_details
  else
    echo "$CLUSTER" >"$STATE/cluster"
  fi
  print_node_line
  # This step comes last, because Pulumi runs no down for a stack that has failed to share the node.
  with_stacks_lock add_own_stack
}

holds() {
  as_root
  read_membership # Sets swarm_state, own_node_id and managed_cluster_id.
  probe_swarm_state
  if is_first_manager; then
    probe_first_manager
  else
    probe_joined_node
  fi
}

down() {
  as_root
  read_swarm_state || refuse "it does not answer, so it cannot leave its swarm; start it first"
  [ -d "$STATE" ] || return 0
  with_stacks_lock give_node_up
}

owned() {
  local stacks stack
  stacks=$(list_stacks) || exit
  while IFS= read -r stack; do
    print_owned_object "swarm node" docker.service "$stack"
  done <<EOT
$stacks
EOT
}

give_node_up() {
  local other_users
  [ -d "$STATE" ] || return 0 # Another stack may have held the lock.
  if ! is_our_node; then
    drop_own_stack
    return
  fi
  # A locked manager cannot list the services and networks that others still need.
  if [ "$swarm_state" = locked ]; then refuse_locked; fi
  if [ "$swarm_state" != inactive ]; then
    other_users=$(list_other_users) || exit # Other stacks, containers, services and networks.
    if [ -n "$other_users" ]; then
      keep_node_for "$other_users"
      return
    fi
    leave_swarm
  fi
  remove_reattach_unit
  remove_gwbridge
  dockernet_remove_cluster_receipts
  rm -rf "$STATE"
}

is_first_manager() { [ -z "${JOIN-}" ]; }

# Until an engine restarts, its containers stay attached to the overlays as the former node's.
leave_if_removed() {
  local node_id
  [ -n "${REMOVED-}" ] || return 0
  [ "$swarm_state" != inactive ] || return 0
  node_id=$(print_node_id) || refuse "it does not answer"
  [ "$node_id" = "$REMOVED" ] || return 0
  leave_swarm
  restart_with_containers "the managers have removed this node"
}

# Waits for a restarted engine to find its swarm's managers and become active. The engine must not
# leave the swarm in the meantime, because leaving deletes the engine's swarm data. Sets
# swarm_state, which is active or inactive unless the node had joined another swarm.
await_swarm() {
  local attempts=0
  while [ "$attempts" -lt 60 ]; do
    read_swarm_state || swarm_state=unknown
    case $swarm_state in
    active | inactive) return ;;
    locked) refuse_locked ;;
    error) refuse_failed_node ;;
    pending) if has_joined_other_swarm; then return; fi ;;
    esac
    attempts=$((attempts + 1))
    sleep 1
  done
  has_joined_other_swarm || refuse_without_majority
}

# Succeeds if the id that an earlier up has saved is not the declared swarm's.
has_joined_other_swarm() {
  local saved_id
  if is_first_manager; then return 1; fi
  [ -e "$STATE/cluster" ] || return 1
  saved_id=$(cat "$STATE/cluster") || exit
  [ "$saved_id" != "${CLUSTER:?}" ]
}

# Succeeds if the engine is an active member of the declared swarm. Exits the script if the swarm's
# id cannot be read.
is_in_declared_swarm() {
  local cluster_id
  [ "$swarm_state" = active ] || return 1
  if is_first_manager; then return 0; fi
  cluster_id=$(print_managed_cluster_id) || refuse "it does not answer"
  # Only managers report the id, so a worker reads the id that up has saved.
  [ -n "$cluster_id" ] || cluster_id=$(print_file_if_present "$STATE/cluster") || exit
  [ "$cluster_id" = "${CLUSTER:?}" ]
}

# Only a worker leaves, because a manager may have the last copy of its swarm's data. Sets
# swarm_state to inactive.
leave_other_swarm() {
  [ ! -d "$SWARM_DATA/raft" ] ||
    refuse "it manages a different swarm than $JOIN does; if nothing there is needed: docker swarm leave --force"
  leave_swarm
}

create_or_join_swarm() {
  if is_first_manager; then
    create_swarm
  else
    join_swarm
  fi
}

print_node_line() {
  local node_id
  node_id=$(print_node_id) || refuse "it does not answer"
  echo "node $node_id"
}

# Sets swarm_state, own_node_id and managed_cluster_id, which is empty unless the engine is a
# manager with a quorum.
read_membership() {
  local format='{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}} {{with .Swarm.Cluster}}{{.ID}}{{end}}'
  local answer
  [ -n "$ENGINE_DATA" ] || refuse "it does not answer"
  answer=$(print_docker_info "$format") || refuse "it does not answer"
  case $answer in
  [a-z]*) ;;
  *) refuse "it does not answer" ;;
  esac
  read -r swarm_state own_node_id managed_cluster_id <<EOT
$answer
EOT
}

# If the first manager has left, the probe fails instead of reporting drift. Repairing that drift
# would create a new swarm, while the old swarm may still run all services.
probe_swarm_state() {
  case $swarm_state in
  active) ;;
  inactive)
    is_first_manager || lost "it has left its swarm"
    refuse "the first manager has left its swarm: put another manager first, or for a new swarm run pulumi up --replace with this resource"
    ;;
  locked) refuse_locked ;;
  *) refuse "its state in the swarm is $swarm_state; docker info says why" ;;
  esac
}

probe_first_manager() {
  local token
  [ -n "$managed_cluster_id" ] ||
    refuse "it is no longer a manager, or has no quorum; a manager can promote it (docker node promote)"
  has_up_printed "cluster $managed_cluster_id" || probe_other_swarm
  has_up_printed "node $own_node_id" || drifted "it has joined its swarm again, as another node"
  token=$(run_docker swarm join-token --quiet worker) || exit
  has_up_printed "token $token" || drifted "the join token was rotated"
}

# After the loss of a shared swarm, the first stack to be repaired creates a new swarm. The other
# stacks follow, because their up finds that swarm and creates none.
probe_other_swarm() {
  local stacks other_stacks
  stacks=$(list_stacks) || exit
  other_stacks=$(list_other_stacks) || exit
  [ -n "$other_stacks" ] || refuse "it is in another swarm"
  [ "$other_stacks" = "$stacks" ] || refuse "it is in another swarm"
  lost "the stack ${other_stacks%%"$NEWLINE"*} has created a new swarm"
}

probe_joined_node() {
  is_in_declared_swarm || refuse "it is in another swarm"
  has_up_printed "node $own_node_id" || lost "it has joined its swarm again, as another node"
}

# has_up_printed LINE
has_up_printed() { has_line "$PULUMI_COMMAND_STDOUT" "$1"; }
