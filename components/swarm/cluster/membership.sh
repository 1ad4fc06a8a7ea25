# shellcheck source-path=components/swarm/cluster
# Functions with which this host's engine enters and leaves a swarm. node.sh describes the input
# variables. `lab recover` calls the function leave_swarm.
#
# The variable swarm_state is the engine's state in its swarm: inactive (in no swarm), pending,
# active, locked or error. The functions that set the variable say so.
. ../../host/library/prelude.sh
. ../../host/library/shown.sh
. ../../host/library/text.sh
. ../../overlay/engine/gwbridge.sh
. ./info.sh
. ./excluded.sh
. ./manager.sh
. ./stacks.sh
. ./stuckGossip.sh

SUBJECT="Swarm mode of this host's Docker engine"
MANAGER_PORT=2377

# Empty if the engine does not answer. Only the verb `owned` may then use the default folder.
ENGINE_DATA=$(print_engine_data_folder) || ENGINE_DATA=
# Keep dockernet's own files about this swarm node, such as the owner mark, in the engine's data
# folder. The node's swarm membership is stored there too, so both are kept or deleted together.
STATE=${ENGINE_DATA:-/var/lib/docker}/dockernet-swarm
# shellcheck disable=SC2034 # used by the including script
SWARM_DATA=${ENGINE_DATA:-/var/lib/docker}/swarm

run_docker() { timeout 90 docker "$@" </dev/null; }

# Sets swarm_state. Fails if the engine does not answer, or has not told where STATE is.
read_swarm_state() {
  [ -n "$ENGINE_DATA" ] || return 1
  swarm_state=$(print_swarm_state)
}

# Refuses an engine that cannot be a node of this environment's swarm. Sets swarm_state.
check_engine() {
  require_program docker docker.io
  require_program curl curl
  read_swarm_state || refuse "it does not answer; start it first" 3
  check_no_cluster_store
  case $swarm_state in
  inactive) check_no_excluding_setting ;;
  locked) refuse_locked ;;
  error) refuse_failed_node ;;
  *) check_node_owner ;;
  esac
}

check_no_cluster_store() {
  local store
  # If the query for the engine's cluster store fails, carry on: an engine that has a cluster store
  # refuses to enter Swarm mode anyway.
  store=$(print_cluster_store) || :
  [ -z "$store" ] ||
    refuse "it keeps its networks in the cluster store $store, which excludes Swarm mode; destroy the environment that set it first"
  # An upgraded engine may no longer use the cluster store that is still in its systemd drop-in.
  # Refuse that engine too: removing the drop-in restarts the engine with live-restore, which is
  # incompatible with Swarm mode.
  [ ! -e /etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf ] ||
    refuse "it is still configured for a cluster store; remove the overlay in an update of its own first"
}

check_no_excluding_setting() {
  local problem
  problem=$(print_excluding_setting) || refuse "it does not answer; start it first" 3
  [ -z "$problem" ] || refuse "$problem"
}

# Exits with advice for an engine whose swarm state is `error`. Like a locked engine, such an engine
# is left unchanged, because it is still a swarm member and may hold the last copy of the swarm's
# data.
refuse_failed_node() {
  local error remedy
  error=$(print_docker_info '{{.Swarm.Error}}' | sed 's/[: ]*$//')
  case $error in
  # An engine cannot renew a swarm certificate that has already expired, so the suggested fix sets
  # the host's clock back to before the expiry.
  *expired*) remedy="set this host's clock to a minute before that date, restart the engine, run docker swarm ca --rotate --cert-expiry 8760h, and set the clock right" ;;
  *) remedy="correct that and restart the engine" ;;
  esac
  refuse "it cannot take part in its swarm, and was left unchanged: $error. To keep the swarm, $remedy. If nothing of it is needed: docker swarm leave --force"
}

check_node_owner() {
  [ -e "$STATE/owner" ] ||
    refuse "it is in a swarm that was not made here; leave that one first (docker swarm leave)"
  is_our_node ||
    refuse "it is in the swarm of environment $(cat "$STATE/owner"); destroy that one first"
}

# Succeeds if this swarm node's owner mark (the project/stack that set the node up) equals OWNER,
# the current project/stack, or if either of the two is empty. Exits the script if the mark cannot
# be read.
is_our_node() {
  local mark
  mark=$(print_file_if_present "$STATE/owner") || exit
  [ -z "${OWNER-}" ] || [ -z "$mark" ] || [ "$mark" = "$OWNER" ]
}

check_address() {
  local address
  for address in "${ADDRESS:?}" "${DATA_ADDRESS:?}"; do
    has_address "$address" ||
      refuse "no interface of this host has the address $address, which would be advertised to the other nodes"
  done
}

# Prepares an engine that is in no swarm. Records which networks the engine has, and this stack as
# the node's only stack: the stacks of an earlier membership may no longer exist.
mark_node_as_ours() {
  mkdir -p "$STATE"
  record_existing_networks
  drop_all_stacks
  add_own_stack
}

# Joins the swarm through the Docker API, with the token in the request body. `docker swarm join`
# takes the token as an argument, which every user on the host can see.
join_swarm() {
  local response reason advice=
  response=$(print_join_request | post_to_engine 90 swarm/join) || :
  [ "${response##*"$NEWLINE"}" != "status 200" ] || return 0
  case $response in
  *Timeout* | *"connection error"*)
    advice=". Every firewall must allow tcp/$MANAGER_PORT from $ADDRESS to $JOIN"
    ;;
  esac
  reason=$(printf %.300s "${response%%"$NEWLINE"*}")
  refuse "it could not join the swarm of $JOIN: $reason$advice"
}

print_join_request() {
  printf '{"ListenAddr":"0.0.0.0:%s",' "$MANAGER_PORT"
  printf '"AdvertiseAddr":"%s","DataPathAddr":"%s",' "$ADDRESS" "$DATA_ADDRESS"
  printf '"RemoteAddrs":["%s:%s"],"JoinToken":"%s"}' "$JOIN" "$MANAGER_PORT" "${TOKEN:?}"
}

# Sets swarm_state to inactive.
leave_swarm() {
  local node_id messages
  # An engine must be able to leave even if it is too broken to tell its node's id.
  node_id=$(print_node_id) || node_id=
  messages=$(run_docker swarm leave --force 2>&1) || :
  # The engine waits 15 s for tasks that are starting or stopping, then stops its swarm node but
  # keeps the swarm's data and stays active. A second leave has no node to wait for and succeeds.
  if contains "$messages" "context deadline exceeded"; then
    if messages=$(run_docker swarm leave --force 2>&1); then remove_task_containers "$node_id"; fi
  fi
  await 30 has_left_swarm ||
    refuse "it did not leave its swarm (docker swarm leave --force): ${messages##*"$NEWLINE"}"
  swarm_state=inactive
  remove_leftover_networks
}

# remove_task_containers NODE_ID: at a second leave, the engine has forgotten its node's id, and so
# keeps the containers of the node's tasks.
remove_task_containers() {
  local containers container
  [ -n "$1" ] || return 0
  containers=$(ask_engine ps --all --quiet --filter "label=com.docker.swarm.node.id=$1") || exit
  for container in $containers; do
    # The engine may be removing the same container at the same time, so ignore a failure.
    run_docker rm --force "$container" >/dev/null 2>&1 || :
  done
}

# False also if the engine does not answer.
has_left_swarm() {
  local state
  state=$(print_swarm_state) || return 1
  [ "$state" = inactive ]
}

# The engine keeps each swarm network that it has used until the engine restarts.
remove_leftover_networks() {
  local networks network
  networks=$(ask_engine network ls --quiet --filter scope=swarm) || exit
  for network in $networks; do
    run_docker network rm "$network" >/dev/null 2>&1 || :
  done
}
