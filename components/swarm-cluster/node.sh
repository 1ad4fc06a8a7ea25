# shellcheck shell=sh
# This host's Docker engine as a node of a swarm. Verbs: those of verbs.sh, and
#   look NAME...   runs read-only checks (look.sh): engine, address; takes ADDRESS and DATA_ADDRESS
#   owned          prints the owner of the swarm that is set here (owned.sh); takes no variables
#   go_alone       makes this manager the only one of its swarm, which has no quorum, and keeps
#                  services and networks; prints a line
#                  `copy FOLDER`, where the managers' old data is; takes ADDRESS and DATA_ADDRESS
#   rejoin         lets this host, which creates the swarm but is in none, join that of JOIN with
#                  TOKEN, that of a manager; takes
#                  ADDRESS, DATA_ADDRESS and OWNER
#   leave          makes the engine leave its swarm; takes no variables
# Variables: ADDRESS, which the node advertises to the others; DATA_ADDRESS, to which the others
# send VXLAN packets; OWNER (project/stack), may be empty. Of the first manager, which creates the
# swarm: DATA_PORT, UDP port of VXLAN; POOLS, subnets for networks without a subnet, may be empty,
# and POOL_PREFIX; OTHERS, the addresses of the other managers. Of all others: JOIN, the address of
# the first; CLUSTER, the id of its swarm; TOKEN, which lets a node in. Of all: REATTACH
# (reattachUnit.sh); PEERS (subnets.sh).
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

SUBJECT="Swarm mode of this host's Docker engine"
MANAGER_PORT=2377

engine() { timeout 90 docker "$@" </dev/null; }
info() { timeout "${LOOK_SEC:-20}" docker info --format "$1" 2>/dev/null </dev/null; }
ENGINE_DATA=$(info '{{.DockerRootDir}}' | grep '^/') || ENGINE_DATA=
# With the engine's data, which has the node's membership, too.
STATE=${ENGINE_DATA:-/var/lib/docker}/dockernet-swarm
SWARM_DATA=${ENGINE_DATA:-/var/lib/docker}/swarm
# New docker commands succeed without an answer.
node_state() { info '{{.Swarm.LocalNodeState}}' | grep .; }

check_engine() {
  require_program docker docker.io
  require_program curl curl
  state=$(node_state) || refuse "it does not answer; start it first" 3
  # A failed query is safe to ignore: an engine with a cluster store refuses Swarm mode by itself.
  store=$(shown_store || :)
  [ -z "$store" ] ||
    refuse "it keeps its networks in the cluster store $store, which excludes Swarm mode; destroy the environment that set it first"
  # An upgraded engine runs without its store. Removing that restarts it with live-restore.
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

# Whether the mark on this host is the owner's. Without an owner every mark is.
is_own() {
  mark=$(cat "$STATE/owner" 2>/dev/null) || return 0
  [ -z "${OWNER-}" ] || [ -z "$mark" ] || [ "$mark" = "$OWNER" ]
}

# Such an engine is still in its swarm, and may have the last copy of its data.
stuck() {
  if [ "$state" = locked ]; then refuse "its swarm is locked; unlock it first (docker swarm unlock)"; fi
  said=$(info '{{.Swarm.Error}}' | sed 's/[: ]*$//')
  case $said in
  # An engine renews its certificate only while that is valid.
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
}

# Whether the engine is in the swarm that it should be in.
is_member() {
  [ "$state" = active ] || return 1
  [ -z "${JOIN-}" ] || [ "$(cluster)" = "${CLUSTER:?}" ]
}

# The id of its swarm, which only managers know by themselves.
cluster() { info '{{with .Swarm.Cluster}}{{.ID}}{{end}}' | grep . || cat "$STATE/cluster" 2>/dev/null; }

# has_swarm ADDRESS: whether a manager answers there, whatever it says (curl(1), EXIT CODES: 7 no
# connection, 28 time limit). A host that is silent may have the swarm, except while the environment
# is created: then it may not be there yet.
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
  # What it prints when it succeeds has a token.
  said=$(engine swarm init "$@" 2>&1) || refuse "no swarm could be created: $(echo "$said" | tail -n 1)"
}

# The token is in the request's body: the command `docker swarm join` takes it as an argument, which
# every user sees.
join() {
  said=$(printf '{"ListenAddr":"0.0.0.0:%s","AdvertiseAddr":"%s","DataPathAddr":"%s","RemoteAddrs":["%s:%s"],"JoinToken":"%s"}' \
    "$MANAGER_PORT" "$ADDRESS" "$DATA_ADDRESS" "$JOIN" "$MANAGER_PORT" "${TOKEN:?}" |
    request 90 swarm/join) || :
  [ "$(echo "$said" | tail -n 1)" = "status 200" ] ||
    refuse "it could not join the swarm of $JOIN: $(echo "$said" | head -n 1 | cut -c 1-300)"
}

# copy_data TO: copies the managers' data while the engine runs. A manager without a quorum writes
# no more than its votes.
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

# force_new_cluster COPY
force_new_cluster() {
  # What it prints when it succeeds has a token.
  said=$(engine swarm init --force-new-cluster --advertise-addr "${ADDRESS:?}" --data-path-addr "${DATA_ADDRESS:?}" 2>&1) ||
    refuse "it could not become the only manager (its old data is in $1): $(echo "$said" | tail -n 1)"
  await 30 has_quorum || :
}

# Nodes that join from now on know of tasks, and of other containers on the swarm's networks only if
# they start after that.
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

# finish_leaving NODE: an engine waits 15 s for tasks that are starting or stopping. Then it stops
# its node, but keeps the swarm's data and stays active. A second request has no node to wait for,
# nor the id by which it would remove the tasks' containers.
finish_leaving() {
  said=$(engine swarm leave --force 2>&1) || return 0
  [ -n "$1" ] || return 0
  engine_says ps --all --quiet --filter "label=com.docker.swarm.node.id=$1"
  # The engine may be removing one itself.
  for task in $found; do engine rm --force "$task" >/dev/null 2>&1 || :; done
}

leave() {
  node=$(info '{{.Swarm.NodeID}}') || node=
  said=$(engine swarm leave --force 2>&1) || :
  case $said in *"context deadline exceeded"*) finish_leaving "$node" ;; esac
  await 30 is_out || refuse "it did not leave its swarm (docker swarm leave --force): $(echo "$said" | tail -n 1)"
  # An engine keeps those that it has used until it restarts.
  engine_says network ls --quiet --filter scope=swarm
  for network in $found; do engine network rm "$network" >/dev/null 2>&1 || :; done
}

is_elsewhere() { [ -n "${JOIN-}" ] && [ -e "$STATE/cluster" ] && [ "$(cat "$STATE/cluster")" != "${CLUSTER:?}" ]; }

no_majority() {
  refuse "it finds no majority of the managers of its swarm; start them, or if they lost their data, let one go on alone (docker swarm init --force-new-cluster)"
}

# An engine that starts with its swarm's data is in it once it finds the managers. To leave would
# lose that data.
await_swarm() {
  for _ in $(seq 60); do
    state=$(node_state || :)
    case $state in
    active | inactive) return ;;
    locked | error) stuck ;;
    *) sleep 1 ;;
    esac
  done
  is_elsewhere || no_majority
}

# await_token: prints the token of workers, for which the managers may elect a leader first.
await_token() {
  # Without a leader one request may take 20 s.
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

# A drift never creates a swarm: the one that the first manager has left may still have all
# services.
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
  if [ "$state" != inactive ]; then leave; fi
  remove_reattach_unit
  remove_gwbridge
  rm -rf "$STATE"
}

owned() { [ ! -d "$STATE" ] || found "swarm node" docker.service "$(owner_file "$STATE")"; }
