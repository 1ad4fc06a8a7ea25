# shellcheck shell=sh
# Keeps a node in its swarm while others use the swarm. node.sh includes this file.

# other_users: prints what would lose its swarm if this node left. Pulumi has already deleted the
# stack's own containers.
other_users() {
  own=${STACK:-${OWNER-}}
  attached_containers
  # Only a manager with a quorum can list services. Any other node knows only what runs on its host.
  if asked service ls --format '{{.Name}}'; then
    other_services "${found?}"
    other_networks
  else
    managed_cluster=$(info '{{with .Swarm.Cluster}}{{.ID}}{{end}}') || unanswered
    [ -z "$managed_cluster" ] || unanswered
    other_networks --filter label=dockernet.stack
  fi
}

attached_containers() {
  engine_says ps --all --quiet --filter is-task=false
  if [ -n "${found?}" ]; then
    # A worker does not list the network of a stopped container, but the form of the network's id
    # shows that the network is a swarm's.
    # shellcheck disable=SC2086 # one word a container
    engine_says container inspect --format '{{.Name}}{{range .NetworkSettings.Networks}} {{.NetworkID}}{{end}} ' $found
    echo "$found" | sed -En 's|^/([^ ]*).* [a-z0-9]{25} .*|the container \1|p'
  fi
}

# other_services NAMES: prints those of the services that are not this stack's.
other_services() {
  [ -n "$1" ] || return 0
  engine_says service ls --format '{{.Name}}' \
    --filter "label=dockernet.project=${own%/*}" --filter "label=dockernet.stack=${own#*/}"
  echo "$1" | grep -Fvx -e "$found" | sed 's/^/the service /'
}

# other_networks [FILTER...]: prints the swarm's networks that are not this stack's.
other_networks() {
  engine_says network ls --filter scope=swarm "$@" \
    --format '{{.Name}} {{.Label "dockernet.project"}}/{{.Label "dockernet.stack"}}'
  echo "$found" | awk -v own="$own" 'NF && $1 != "ingress" && $2 != own { print "the network " $1 }'
}

# keep_for USERS: gives the node up, so that the next stack that declares the node takes it over.
keep_for() {
  : >"${STATE:?}/owner"
  : >"$STATE/kept"
  echo "${SUBJECT:?}: in use by $(echo "$1" | head -n 1), so this host stays in its swarm; docker swarm leave --force ends that" >&2
}

# check_kept_settings: refuses to take over a kept swarm with other settings. The replacement of a
# swarm would otherwise seem to succeed.
check_kept_settings() {
  [ -e "$STATE/kept" ] && [ "${VERB-}" = up ] && [ "${state:?}" = active ] || return 0
  if [ -n "${JOIN-}" ]; then
    is_member || refuse "others still use its former swarm; destroy their stacks first"
    return
  fi
  settings=$(info '{{with .Swarm.Cluster}}{{.DataPathPort}} {{.DefaultAddrPool}} {{.SubnetSize}}{{end}}')
  # An engine may report its default pool as an empty list.
  settings=$(echo "$settings" | sed 's|\[\]|[10.0.0.0/8]|')
  [ "$settings" = "${DATA_PORT:?} [${POOLS:-10.0.0.0/8}] ${POOL_PREFIX:?}" ] ||
    refuse "others still use its swarm, which has another port or other pools ($settings); declare these settings, or destroy the other stacks first"
}
