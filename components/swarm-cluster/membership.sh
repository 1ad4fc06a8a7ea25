# shellcheck shell=sh
# Functions with which this host's engine enters and leaves a swarm. node.sh describes the variables.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/shown.sh
. ../host-script/shown.sh
# shellcheck source=components/cluster-store-engine/gwbridge.sh
. ../cluster-store-engine/gwbridge.sh
# shellcheck source=components/swarm-cluster/excluded.sh
. ./excluded.sh
# shellcheck source=components/swarm-cluster/manager.sh
. ./manager.sh
# shellcheck source=components/swarm-cluster/stuckGossip.sh
. ./stuckGossip.sh

SUBJECT="Swarm mode of this host's Docker engine"
MANAGER_PORT=2377

engine() { timeout 90 docker "$@" </dev/null; }
ENGINE_DATA=$(info '{{.DockerRootDir}}' | grep '^/') || ENGINE_DATA=
# Keep dockernet's own files about this swarm node, such as the owner mark, in the engine's data
# folder. The node's swarm membership is stored there too, so both are kept or deleted together.
STATE=${ENGINE_DATA:-/var/lib/docker}/dockernet-swarm
# shellcheck disable=SC2034 # used by the including script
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
  store=$(print_cluster_store || :)
  [ -z "$store" ] ||
    refuse "it keeps its networks in the cluster store $store, which excludes Swarm mode; destroy the environment that set it first"
  # An upgraded engine may no longer use the cluster store that is still in its systemd drop-in.
  # Refuse that engine too: removing the drop-in restarts the engine with live-restore, which is
  # incompatible with Swarm mode.
  [ ! -e /etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf ] ||
    refuse "it is still configured for a cluster store; remove the overlay in an update of its own first"
  case $state in
  inactive)
    excluded=$(excluding_setting) || refuse "it does not answer; start it first" 3
    [ -z "$excluded" ] || refuse "$excluded"
    ;;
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
  if [ "$state" = locked ]; then refuse_locked; fi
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
