# Keeps a node in its swarm while others use the swarm. node.sh includes this file, and describes
# the variables.

# Prints what would lose its swarm if this node left, such as `the service web`, one per line.
# Pulumi has already deleted the stack's own containers.
list_other_users() {
  local own_stack="${STACK:-${OWNER-}}"
  local other_stacks answer cluster_id
  other_stacks=$(list_other_stacks) || return
  if [ -n "$other_stacks" ]; then
    echo "$other_stacks" | sed 's/^/the stack /'
    return
  fi
  list_attached_containers || return
  if answer=$(list_own_services "$own_stack"); then
    list_services_except "$answer" || return
    list_other_networks "$own_stack"
    return
  fi
  # Only a manager with a quorum can list services. Any other node knows only what runs on its host.
  cluster_id=$(print_managed_cluster_id) || refuse_unanswered "$answer"
  [ -z "$cluster_id" ] || refuse_unanswered "$answer"
  list_other_networks "$own_stack" --filter label=dockernet.stack
}

# Prints the standalone containers that are on a network of the swarm, running or not.
list_attached_containers() {
  local format='{{.Name}}{{range .NetworkSettings.Networks}} {{.NetworkID}}{{end}} '
  local container_ids descriptions
  container_ids=$(ask_engine ps --all --quiet --filter is-task=false) || return
  descriptions=$(inspect_objects container "$container_ids" "$format") || return
  # A worker does not list the network of a stopped container, but the form of the network's id
  # shows that the network is a swarm's.
  echo "$descriptions" | sed -En 's|^/([^ ]*).* [a-z0-9]{25} .*|the container \1|p'
}

# list_own_services PROJECT/STACK: prints the error message and fails, as try_engine does.
list_own_services() {
  try_engine service ls --format '{{.Name}}' \
    --filter "label=dockernet.project=${1%/*}" --filter "label=dockernet.stack=${1#*/}"
}

# list_services_except OWN_NAMES: this listing comes second, or a service of the stack that goes
# between the two listings would count as somebody else's.
list_services_except() {
  local own_services="$1"
  local all_services service
  all_services=$(ask_engine service ls --format '{{.Name}}') || return
  for service in $all_services; do
    has_line "$own_services" "$service" || echo "the service $service"
  done
}

# list_other_networks PROJECT/STACK [FILTER...]: prints the swarm's networks that are not the
# stack's.
list_other_networks() {
  local own_stack="$1"
  local format='{{.Name}} {{.Label "dockernet.project"}}/{{.Label "dockernet.stack"}}'
  local networks
  shift
  networks=$(ask_engine network ls --filter scope=swarm "$@" --format "$format") || return
  echo "$networks" | awk -v own_stack="$own_stack" '
    NF && $1 != "ingress" && $2 != own_stack { print "the network " $1 }'
}

# keep_node_for USERS: gives the node up, and leaves the node to the other stacks, or to the next
# stack that declares the node.
keep_node_for() {
  local first_user="${1%%"$NEWLINE"*}"
  drop_own_stack
  echo "${STACK-}" >"${STATE:?}/kept" # The port guard reads who has given the node up.
  echo "${SUBJECT:?}: in use by $first_user, so this host stays in its swarm; docker swarm leave --force ends that" >&2
}

# Refuses to take over a kept swarm with other settings. The replacement of a swarm would otherwise
# seem to succeed.
check_kept_settings() {
  local settings
  [ -e "$STATE/kept" ] || return 0
  [ "${VERB-}" = up ] || return 0
  [ "${swarm_state:?}" = active ] || return 0
  if ! is_first_manager; then
    is_in_declared_swarm || refuse "others still use its former swarm; destroy their stacks first"
    return
  fi
  settings=$(print_swarm_settings) || refuse "it does not answer"
  # Without POOLS, the stack that created the swarm may have chosen any pool.
  if [ -z "${POOLS-}" ] && [ "${settings%% *}" = "${DATA_PORT:?}" ]; then return 0; fi
  [ "$settings" = "${DATA_PORT:?} [${POOLS-}] ${POOL_PREFIX:?}" ] ||
    refuse "others still use its swarm, which has another port or other pools ($settings); declare these settings, or destroy the other stacks first"
}
