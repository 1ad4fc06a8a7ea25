# shellcheck shell=sh
# Makes this host's Docker engine a node of a swarm.
#
# Verbs, in addition to the verbs of verbs.sh:
#   look NAME...  runs the read-only checks `engine` and `address` (see look.sh). Needs ADDRESS and
#                 DATA_ADDRESS.
#   owned         prints the owner mark of this host's swarm node (see owned.sh). Needs no
#                 variables.
#   go_alone      makes this manager the only manager of a swarm that has no quorum, keeping the
#                 services and networks. Prints `copy FOLDER`, the location of a backup of the
#                 managers' old data. Needs ADDRESS and DATA_ADDRESS.
#   rejoin        joins the first manager's engine, which is in no swarm, to the swarm of the
#                 manager at JOIN. TOKEN must be a manager's join token. Also needs ADDRESS,
#                 DATA_ADDRESS and OWNER.
#   leave         makes the engine leave its swarm. Needs no variables.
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/look.sh
. ../host-script/look.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/cluster-store-engine/shown.sh
. ../cluster-store-engine/shown.sh
# shellcheck source=components/cluster-store-engine/gwbridge.sh
. ../cluster-store-engine/gwbridge.sh
# shellcheck source=components/swarm-cluster/manager.sh
. ./manager.sh
# shellcheck source=components/swarm-cluster/reattachUnit.sh
. ./reattachUnit.sh
# shellcheck source=components/swarm-cluster/users.sh
. ./users.sh

SUBJECT="Swarm mode of this host's Docker engine"
MANAGER_PORT=2377

engine() { timeout 90 docker "$@" </dev/null; }
info() { timeout "${LOOK_SEC:-20}" docker info --format "$1" 2>/dev/null </dev/null; }
ENGINE_DATA=$(info '{{.DockerRootDir}}' | grep '^/') || ENGINE_DATA=
# Keep dockernet's own files about this swarm node, such as the owner mark, in the engine's data
# folder. The node's swarm membership is stored there too, so both are kept or deleted together.
STATE=${ENGINE_DATA:-/var/lib/docker}/dockernet-swarm
SWARM_DATA=${ENGINE_DATA:-/var/lib/docker}/swarm
# node_state: prints the engine's swarm state. Empty output counts as a failure, because newer
# versions of `docker info` exit with 0 even if the engine does not respond.
node_state() { info '{{.Swarm.LocalNodeState}}' | grep .; }

check_engine() {
  require_program docker docker.io
  require_program curl curl
  state=$(node_state) || refuse "it does not answer; start it first" 3
  # If the query for the engine's cluster store fails, carry on: an engine that has a cluster store
  # refuses to enter Swarm mode anyway.
  store=$(shown_store || :)
  [ -z "$store" ] ||
    refuse "it keeps its networks in the cluster store $store, which excludes Swarm mode; destroy the environment that set it first"
  # An upgraded engine may no longer use the cluster store that is still in its systemd drop-in.
  # Refuse that engine too: removing the drop-in restarts the engine with live-restore, which is
  # incompatible with Swarm mode.
  [ ! -e /etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf ] ||
    refuse "it is still configured for a cluster store; remove the overlay in an update of its own first"
  [ "$(info '{{.LiveRestoreEnabled}}')" = false ] ||
    refuse "live-restore is set, which excludes Swarm mode; take it out of daemon.json and restart the engine"
  case $state in
  inactive) ;;
  locked | error) stuck ;;
  *)
    [ -e "$STATE/owner" ] ||
      refuse "it is in a swarm that was not made here; leave that one first (docker swarm leave)"
    is_own || refuse "it is in the swarm of environment $(cat "$STATE/owner"); destroy that one first"
    ;;
  esac
}

# is_own: succeeds if this swarm node's owner mark (the project/stack that set the node up) equals
# OWNER, the current project/stack, or if either of the two is empty.
is_own() {
  mark=$(cat "$STATE/owner" 2>/dev/null) || return 0
  [ -z "${OWNER-}" ] || [ -z "$mark" ] || [ "$mark" = "$OWNER" ]
}

# stuck: exits with advice for an engine whose swarm state is `locked` or `error`. Such an engine is
# left unchanged, because it is still a swarm member and may hold the last copy of the swarm's data.
stuck() {
  if [ "$state" = locked ]; then refuse "its swarm is locked; unlock it first (docker swarm unlock)"; fi
  said=$(info '{{.Swarm.Error}}' | sed 's/[: ]*$//')
  case $said in
  # An engine cannot renew a swarm certificate that has already expired, so the suggested fix sets
  # the host's clock back to before the expiry.
  *expired*) remedy="set this host's clock to a minute before that date, restart the engine, run docker swarm ca --rotate --cert-expiry 8760h, and set the clock right" ;;
  *) remedy="correct that and restart the engine" ;;
  esac
  refuse "it cannot take part in its swarm, and was left unchanged: $said. To keep the swarm, $remedy. If nothing of it is needed: docker swarm leave --force"
}

check_address() {
  for each in "${ADDRESS:?}" "${DATA_ADDRESS:?}"; do
    has_address "$each" || refuse "no interface of this host has the address $each, which would be advertised to the other nodes"
  done
}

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
# swarm, so the script exits with an error. The exception is the first up, when that host may not
# exist yet.
has_swarm() {
  failure=0
  said=$(curl -sv -k -m 3 --noproxy '*' -o /dev/null "https://$1:$MANAGER_PORT/" 2>&1) || failure=$?
  case $failure in 7 | 28) ;; *) return 0 ;; esac
  case "$VERB $said" in "up "* | *"Connection refused"*) return 1 ;; esac
  refuse "this engine is not in a swarm, and the manager $1, which may still have the swarm, does not answer; start that host first"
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

# join: joins the swarm through the Docker API, with the token in the request body.
# `docker swarm join` takes the token as an argument, which every user on the host can see.
join() {
  said=$(printf '{"ListenAddr":"0.0.0.0:%s","AdvertiseAddr":"%s","DataPathAddr":"%s","RemoteAddrs":["%s:%s"],"JoinToken":"%s"}' \
    "$MANAGER_PORT" "$ADDRESS" "$DATA_ADDRESS" "$JOIN" "$MANAGER_PORT" "${TOKEN:?}" |
    request 90 swarm/join) || :
  [ "$(echo "$said" | tail -n 1)" != "status 200" ] || return 0
  case $said in
  *Timeout* | *"connection error"*) advice=". Every firewall must allow tcp/$MANAGER_PORT from $ADDRESS to $JOIN" ;;
  *) advice= ;;
  esac
  refuse "it could not join the swarm of $JOIN: $(echo "$said" | head -n 1 | cut -c 1-300)$advice"
}

# copy_data TO: copies the manager's swarm data to the folder TO while the engine is running. This
# is safe because a manager without a quorum writes nothing but its election votes.
copy_data() {
  for _ in 1 2 3 4 5; do
    rm -rf "$1"
    (umask 077 && cp -a "$SWARM_DATA" "$1")
    if diff -rq "$SWARM_DATA" "$1" >/dev/null 2>&1; then return; fi
  done
  refuse "its data changes while it is copied to $1; stop the engine and copy $SWARM_DATA by hand"
}

has_quorum() { said=$(engine node ls --quiet 2>&1); }

require_lone_manager() {
  [ "$(info '{{.Swarm.ControlAvailable}}')" = true ] || refuse "this host is not a swarm manager"
  if has_quorum; then refuse "its managers have a quorum, so it stays one of them"; fi
  case $said in
  *leader* | *deadline*) ;;
  *) refuse "cannot determine whether its managers have a quorum: $(echo "$said" | tail -n 1)" ;;
  esac
}

# force_new_cluster COPY: makes this node the only manager of its swarm. COPY is the folder with a
# backup of the swarm's data, and is used only in the error message.
force_new_cluster() {
  # Do not print the output of a successful `docker swarm init`, because it contains a join token.
  said=$(engine swarm init --force-new-cluster --advertise-addr "${ADDRESS:?}" --data-path-addr "${DATA_ADDRESS:?}" 2>&1) ||
    refuse "it could not become the only manager (its old data is in $1): $(echo "$said" | tail -n 1)"
  await 30 has_quorum || :
}

# restart_attached: restarts the standalone containers on the swarm's networks. Nodes that join
# after `docker swarm init --force-new-cluster` learn about all service tasks, but only about the
# standalone containers that were started after that command.
restart_attached() {
  for network in $(engine network ls --quiet --filter scope=swarm); do engine ps --quiet --filter "network=$network"; done |
    sort -u | while read -r id; do
    task=$(engine container inspect --format '{{index .Config.Labels "com.docker.swarm.task.id"}}' "$id")
    [ -n "$task" ] || engine restart --time 1 "$id" >/dev/null
  done
}

go_alone() {
  as_root
  require_lone_manager
  copy=$STATE/before-$(date -u +%Y-%m-%dT%H-%M-%SZ)
  copy_data "$copy"
  force_new_cluster "$copy"
  restart_attached
  echo "copy $copy"
}

rejoin() {
  as_root
  state=$(node_state) || refuse "it does not answer; start it first"
  if [ "$state" != inactive ]; then return; fi
  mkdir -p "$STATE"
  note_networks
  echo "${OWNER-}" >"$STATE/owner"
  place_gwbridge
  join
}

is_out() { state=$(node_state || :) && [ "$state" = inactive ]; }

# finish_leaving NODE: completes a `docker swarm leave` that timed out. The engine waits 15 s for
# tasks that are starting or stopping, then stops its swarm node but keeps the swarm's data and
# stays active. A second leave has no node to wait for and succeeds. By then the engine has
# forgotten the node id, so this function removes the containers of the node's tasks.
finish_leaving() {
  said=$(engine swarm leave --force 2>&1) || return 0
  [ -n "$1" ] || return 0
  engine_says ps --all --quiet --filter "label=com.docker.swarm.node.id=$1"
  # Ignore a failed `docker rm`, because the engine may be removing the same swarm task's container
  # at the same time.
  for task in $found; do engine rm --force "$task" >/dev/null 2>&1 || :; done
}

leave() {
  node=$(info '{{.Swarm.NodeID}}') || node=
  said=$(engine swarm leave --force 2>&1) || :
  case $said in *"context deadline exceeded"*) finish_leaving "$node" ;; esac
  await 30 is_out || refuse "it did not leave its swarm (docker swarm leave --force): $(echo "$said" | tail -n 1)"
  # Remove leftover swarm networks, because the engine keeps each swarm network that it has used
  # until the engine restarts.
  engine_says network ls --quiet --filter scope=swarm
  for network in $found; do engine network rm "$network" >/dev/null 2>&1 || :; done
}

is_elsewhere() { [ -n "${JOIN-}" ] && [ -e "$STATE/cluster" ] && [ "$(cat "$STATE/cluster")" != "${CLUSTER:?}" ]; }

no_majority() {
  refuse "it finds no majority of the managers of its swarm; start them, or if they lost their data, let one go on alone (docker swarm init --force-new-cluster)"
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

up() {
  [ "$state" = inactive ] || existed
  mkdir -p "$STATE"
  note_networks
  echo "${OWNER-}" >"$STATE/owner"
  await_swarm
  [ "$state" != inactive ] || place_gwbridge
  if [ "$state" != inactive ] && ! is_member; then
    [ ! -d "$SWARM_DATA/raft" ] ||
      refuse "it manages a different swarm than $JOIN does; if nothing there is needed: docker swarm leave --force"
    leave
  fi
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

owned() { [ ! -d "$STATE" ] || found "swarm node" docker.service "$(owner_file "$STATE")"; }
