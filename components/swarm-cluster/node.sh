# shellcheck shell=sh
# Makes this host's Docker engine a node of a swarm.
#
# Verbs, in addition to the verbs of verbs.sh:
#   look NAME...  runs the read-only checks `engine` and `address` (see look.sh). Needs ADDRESS and
#                 DATA_ADDRESS.
#   owned         prints the owner mark of this host's swarm node (see owned.sh). Needs no
#                 variables.
#
# Variables of every node:
#   ADDRESS       the address that the node advertises to the other nodes
#   DATA_ADDRESS  the address to which the other nodes send VXLAN packets
#   OWNER         the owner mark, as project/stack; may be empty
#   STACK         the project/stack of the program (see users.sh); by default OWNER
#   REATTACH      the text of reattach.sh (see reattachUnit.sh)
#   PEERS         the addresses of other hosts that must stay reachable (see subnets.sh)
#
# Variables of the first manager, which creates the swarm:
#   DATA_PORT     the UDP port for VXLAN
#   POOLS         the address pools for networks that set no subnet; may be empty
#   POOL_PREFIX   the prefix length of each subnet from POOLS
#   OTHERS        the addresses of the other managers
#
# Variables of all other nodes:
#   JOIN          the address of the first manager
#   CLUSTER       the id of the swarm to join
#   TOKEN         the join token
#   REMOVED       the id of this engine's node, if the managers have removed that node; may be empty
# shellcheck source=components/swarm-cluster/membership.sh
. ./membership.sh
# shellcheck source=components/host-script/look.sh
. ../host-script/look.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/swarm-cluster/reattachUnit.sh
. ./reattachUnit.sh
# shellcheck source=components/swarm-cluster/users.sh
. ./users.sh

check() {
  as_root
  check_engine
  check_address
  check_kept_settings
}

# is_member: succeeds if the engine is an active member of the intended swarm.
is_member() {
  [ "$state" = active ] || return 1
  [ -z "${JOIN-}" ] || [ "$(cluster)" = "${CLUSTER:?}" ]
}

# cluster: prints the id of the engine's swarm. Only managers report the id, so a worker reads the
# id that this script saved.
cluster() { info '{{with .Swarm.Cluster}}{{.ID}}{{end}}' | grep . || cat "$STATE/cluster" 2>/dev/null; }

# has_swarm ADDRESS: succeeds if anything responds on the swarm manager port at ADDRESS. curl exits
# with 7 if it cannot connect and with 28 on a timeout. A host that is silent may still hold the
# swarm, so the script exits with an error. The exception is the first up of a swarm whose other
# managers the state does not record, because that host may not exist yet.
has_swarm() {
  failure=0
  said=$(curl -sv -k -m 3 --noproxy '*' -o /dev/null "https://$1:$MANAGER_PORT/" 2>&1) || failure=$?
  case $failure in 7 | 28) ;; *) return 0 ;; esac
  case $said in *"Connection refused"*) return 1 ;; esac
  if [ "$VERB" = up ] && ! repairing; then return 1; fi
  refuse "this engine is not in a swarm, and the manager $1, which may still have the swarm, does not answer; start that host, and allow tcp/$MANAGER_PORT"
}

create() {
  for other in ${OTHERS-}; do
    if has_swarm "$other"; then
      refuse "the manager $other has a swarm, and this engine is in none; put that manager first, so that this one joins it"
    fi
  done
  set -- --advertise-addr "$ADDRESS" --data-path-addr "$DATA_ADDRESS" --data-path-port "${DATA_PORT:?}"
  for pool in ${POOLS-}; do set -- "$@" --default-addr-pool "$pool"; done
  if [ -n "${POOLS-}" ]; then set -- "$@" --default-addr-pool-mask-length "${POOL_PREFIX:?}"; fi
  # Do not print the output of a successful `docker swarm init`, because it contains a join token.
  said=$(engine swarm init "$@" 2>&1) || refuse "no swarm could be created: $(echo "$said" | tail -n 1)"
}

is_elsewhere() { [ -n "${JOIN-}" ] && [ -e "$STATE/cluster" ] && [ "$(cat "$STATE/cluster")" != "${CLUSTER:?}" ]; }

no_majority() {
  refuse "it finds no majority of the managers of its swarm; $REVIVE_MANAGERS. If they lost their data, let one go on alone (docker swarm init --force-new-cluster)"
}

# await_swarm: waits for a restarted engine to find its swarm's managers and become active. The
# engine must not leave the swarm in the meantime, because leaving deletes the engine's swarm data.
await_swarm() {
  for _ in $(seq 60); do
    state=$(node_state || :)
    case $state in
    active | inactive) return ;;
    locked | error) stuck ;;
    pending) if is_elsewhere; then return; fi ;;
    esac
    sleep 1
  done
  is_elsewhere || no_majority
}

# await_token: prints the join token for workers, waiting if the managers must first elect a leader.
await_token() {
  # While the swarm has no leader, one request for the join token may take 20 s, so limit the total
  # time as well as the number of attempts.
  election_end=$(($(date +%s) + 90))
  for _ in $(seq 30); do
    [ "$(date +%s)" -lt "$election_end" ] || break
    if said=$(engine swarm join-token --quiet worker 2>&1); then
      echo "$said"
      return
    fi
    case $said in
    *leader* | *deadline*) sleep 1 ;;
    *) refuse "it is not a manager of its swarm; promote it on a manager (docker node promote). If all managers are gone, the next update after docker swarm leave --force creates a new swarm" ;;
    esac
  done
  no_majority
}

# Until an engine restarts, its containers stay attached to the overlays as the former node's.
leave_if_removed() {
  [ -n "${REMOVED-}" ] && [ "$state" != inactive ] || return 0
  own_node=$(info '{{.Swarm.NodeID}}')
  [ "$own_node" = "$REMOVED" ] || return 0
  leave
  restart_with_containers "the managers have removed this node"
}

up() {
  [ "$state" = inactive ] || existed
  mkdir -p "$STATE"
  note_networks
  echo "${OWNER-}" >"$STATE/owner"
  leave_if_removed
  await_swarm
  [ "$state" != inactive ] || place_gwbridge
  if [ "$state" != inactive ] && ! is_member; then
    [ ! -d "$SWARM_DATA/raft" ] ||
      refuse "it manages a different swarm than $JOIN does; if nothing there is needed: docker swarm leave --force"
    leave
  fi
  restart_if_gossip_is_stuck
  if [ "$state" != inactive ]; then :; elif [ -n "${JOIN-}" ]; then join; else create; fi
  add_reattach_unit
  if [ -n "${JOIN-}" ]; then
    echo "$CLUSTER" >"$STATE/cluster"
  else
    token=$(await_token)
    echo "cluster $(info '{{.Swarm.Cluster.ID}}')"
    echo "token $token"
  fi
  echo "node $(info '{{.Swarm.NodeID}}')"
}

recorded() { echo "$PULUMI_COMMAND_STDOUT" | sed -n "s/^$1 //p"; }

# holds: probes the swarm node for drift. If the first manager (the node that created the swarm) has
# left, the probe fails instead of reporting drift. Repairing that drift would create a new swarm,
# while the old swarm may still run all services.
holds() {
  as_root
  told=$(info '{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}} {{with .Swarm.Cluster}}{{.ID}}{{end}}' | grep '^[a-z]') || refuse "it does not answer"
  read -r state node swarm <<EOT
$told
EOT
  case $state-${JOIN:+joins} in
  active-*) ;;
  inactive-joins) lost "it has left its swarm" ;;
  inactive-) refuse "the first manager has left its swarm: put another manager first, or for a new swarm run pulumi up --replace with this resource" ;;
  locked-*) refuse_locked ;;
  *) refuse "its state in the swarm is $state; docker info says why" ;;
  esac
  if [ -n "${JOIN-}" ]; then
    is_member || refuse "it is in another swarm"
    [ "$node" = "$(recorded node)" ] || lost "it has joined its swarm again, as another node"
    return
  fi
  [ -n "$swarm" ] || refuse "it is no longer a manager, or has no quorum; a manager can promote it (docker node promote)"
  [ "$swarm" = "$(recorded cluster)" ] || refuse "it is in another swarm"
  [ "$node" = "$(recorded node)" ] || drifted "it has joined its swarm again, as another node"
  token=$(engine swarm join-token --quiet worker)
  [ "$token" = "$(recorded token)" ] || drifted "the join token was rotated"
}

down() {
  as_root
  if [ -z "$ENGINE_DATA" ] || ! state=$(node_state); then refuse "it does not answer, so it cannot leave its swarm; start it first"; fi
  if [ ! -d "$STATE" ] || ! is_own; then return; fi
  # A locked manager cannot list the services and networks that others still need.
  if [ "$state" = locked ]; then refuse_locked; fi
  if [ "$state" != inactive ]; then
    users=$(other_users)
    if [ -n "$users" ]; then
      keep_for "$users"
      return
    fi
    leave
  fi
  remove_reattach_unit
  remove_gwbridge
  rm -rf "$STATE"
}

owned() { [ ! -d "$STATE" ] || print_owned_object "swarm node" docker.service "$(print_folder_owner "$STATE")"; }
