# shellcheck source-path=components/swarm/cluster
# Sets the role, availability and labels of each node of a swarm. The script runs on a manager.
# Nodes that are no longer listed in NODES are drained, demoted and removed. Nodes are changed one
# at a time, so that the changes never cost the managers their quorum.
#
# Variables:
#   NODES    one line per node: id, name, role, availability, and labels as KEY=VALUE
#   LEAVERS  the ids of nodes that the stack has joined and no longer declares; may be empty
#   CLUSTER  the id of the swarm
#   WITHIN   how many seconds to wait for a node to become ready, and for the tasks of a removed
#            node to move
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ./await.sh
. ./locked.sh
. ../../host/library/text.sh

SUBJECT="swarm ${CLUSTER:?}"
NAME_LABEL=dockernet.host

check() {
  local messages
  messages=$(run_docker node ls --quiet 2>&1) ||
    refuse_as_manager "this host is not a manager, or has no quorum: $(print_reason "$messages")"
}

up() {
  remove_lost_managers
  # The managers come first, because a swarm must never be left without a manager.
  configure_nodes manager
  configure_nodes worker
  remove_former_nodes
  print_swarm_size
}

# Labels and nodes that were added by hand do not count as drift.
holds() {
  local descriptions differences
  descriptions=$(describe_declared_nodes) || exit
  differences=$(list_differences "$descriptions") || exit
  [ -z "$differences" ] || drifted "${differences##*"$NEWLINE"}"
}

down() { :; }

# Removes the unreachable managers that are no longer declared. These managers count towards the
# quorum until they are removed, so they must go before other nodes are promoted.
remove_lost_managers() {
  local former_nodes id reachability
  former_nodes=$(list_former_nodes) || exit
  for id in $former_nodes; do
    reachability=$(print_reachability "$id") || exit
    if [ "$reachability" = unreachable ]; then remove_node "$id"; fi
  done
}

# Prints the ids of the nodes that were declared once, and are not in NODES. A node without the name
# label is a person's, unless the node is among the LEAVERS, or is an earlier entry of a declared
# host.
# shellcheck disable=SC2016 # templates of Go, not of the shell
list_former_nodes() {
  local host='{{.Description.Hostname}}@{{.Status.Addr}}'
  local mark='{{range $key, $_ := .Spec.Labels}}{{if eq $key "'$NAME_LABEL'"}}named{{end}}{{end}}'
  local format="{{.ID}} {{.Status.State}} $host $mark"
  local declared_ids all_ids descriptions
  declared_ids=$(print_declared_ids) || return
  all_ids=$(ask_engine node ls --quiet) || return
  # shellcheck disable=SC2086 # one word a node
  descriptions=$(ask_engine node inspect --format "$format" $all_ids) || return
  echo "$descriptions" | awk -v declared_ids="$declared_ids" -v leavers="${LEAVERS-}" '
    { id = $1; state = $2; host = $3; mark = $4 }
    index(declared_ids, id) { is_declared[host] = 1; next }
    mark == "named" || index(leavers, id) { print id; next }
    state != "ready" { host_of[id] = host }
    END { for (id in host_of) if (host_of[id] in is_declared) print id }'
}

print_declared_ids() { echo "${NODES:?}" | awk '{ printf "%s ", $1 }'; }

# print_reachability ID: prints whether a manager is reachable or unreachable. Prints nothing for a
# worker, and for a node that is gone.
print_reachability() { inspect_object node "$1" '{{with .ManagerStatus}}{{.Reachability}}{{end}}'; }

# remove_node ID: removes a node from the swarm, demoting it first if it is a voting manager. A
# manager that was left behind by `docker swarm init --force-new-cluster` has no vote, and Docker
# refuses to demote it.
remove_node() {
  local reachability
  reachability=$(print_reachability "$1") || exit
  if [ -n "$reachability" ]; then
    update_node "$1" --role worker "$1"
    await "$WITHIN" is_worker "$1" ||
      refuse "a node that is to be removed is still a manager after $WITHIN s"
  fi
  run_docker node rm --force "$1" >/dev/null
}

# configure_nodes ROLE: applies the settings of all declared nodes with that role.
configure_nodes() {
  local id name role availability labels
  while read -r id name role availability labels; do
    [ "$role" = "$1" ] || continue
    await "$WITHIN" is_ready "$id" || refuse "the node $name is not ready after $WITHIN s"
    apply_node_settings "$id" "$name" "$role" "$availability" "$labels $NAME_LABEL=$name"
    await_role "$id" "$name" "$role"
  done <<EOT
${NODES:?}
EOT
}

# apply_node_settings ID NAME ROLE AVAILABILITY LABELS: also removes the node's other labels.
apply_node_settings() {
  local id="$1" name="$2" role="$3" availability="$4" labels="$5"
  # shellcheck disable=SC2016 # a template of Go, not of the shell
  local format='keys:{{range $key, $value := .Spec.Labels}} {{$key}}{{end}}'
  local answer key label
  answer=$(inspect_object node "$id" "$format") || exit
  [ -n "$answer" ] || refuse "the node $name is not in the swarm"
  set -- --role "$role" --availability "$availability"
  for key in ${answer#keys:}; do
    contains " $labels" " $key=" || set -- "$@" --label-rm "$key"
  done
  for label in $labels; do
    set -- "$@" --label-add "$label"
  done
  update_node "$name" "$@" "$id"
}

# await_role ID NAME ROLE: waits until the role has taken effect.
await_role() {
  local id="$1" name="$2" role="$3"
  if [ "$role" = manager ]; then
    await "$WITHIN" is_reachable "$id" ||
      refuse "the manager $name is not reachable after $WITHIN s"
  else
    await "$WITHIN" is_worker "$id" || refuse "the node $name is still a manager after $WITHIN s"
  fi
}

remove_former_nodes() {
  local former_nodes id state
  former_nodes=$(list_former_nodes) || exit
  for id in $former_nodes; do
    state=$(inspect_object node "$id" '{{.Status.State}}') || exit
    [ -n "$state" ] || continue # The node is gone already.
    # Drain only a node that is ready, because a node that is down never gives up its tasks.
    if [ "$state" = ready ]; then drain_node "$id"; fi
    remove_node "$id"
  done
}

# drain_node ID
drain_node() {
  update_node "$1" --availability drain "$1"
  await "$WITHIN" has_no_tasks "$1" ||
    refuse "tasks of a node that is to be removed are still there after $WITHIN s"
}

print_swarm_size() {
  echo "$NODES" | awk '
    NF { nodes++ }
    $3 == "manager" { managers++ }
    END { printf "%d managers, %d nodes\n", managers, nodes }'
}

# Prints a line for each declared node: id, state, role, availability, and labels as KEY=VALUE.
describe_declared_nodes() {
  # shellcheck disable=SC2016 # a template of Go, not of the shell
  local labels='{{range $key, $value := .Spec.Labels}}{{$key}}={{$value}} {{end}}'
  local format="{{.ID}} {{.Status.State}} {{.Spec.Role}} {{.Spec.Availability}} $labels"
  local declared_ids answer
  declared_ids=$(print_declared_ids) || return
  # shellcheck disable=SC2086 # one word a node
  answer=$(try_engine node inspect --format "$format" $declared_ids) ||
    refuse_as_manager "this manager does not describe all nodes: ${answer##*"$NEWLINE"}"
  echo "$answer"
}

# list_differences DESCRIPTIONS: prints how the described nodes differ from NODES.
list_differences() {
  local id name role availability labels description label
  while read -r id name role availability labels; do
    description=$(select_lines "$1" "^$id ") || return
    # If a swarm node is not ready, fail instead of reporting drift. Drift would make this script
    # run again, and that run would only wait for the node and then fail.
    contains "$description" "$id ready " || refuse "the node $name is not ready"
    contains "$description" "$id ready $role $availability " ||
      echo "the node $name is not $role and $availability"
    for label in $labels "$NAME_LABEL=$name"; do
      has_word "$description" "$label" || echo "the node $name lacks the label $label"
    done
  done <<EOT
$NODES
EOT
}

# The conditions below are for await. They are false after a failed request too, because the
# managers do not answer while they elect a leader.

is_ready() { is_node_described_as "$1" '{{.Status.State}}' ready; }

is_reachable() {
  is_node_described_as "$1" '{{with .ManagerStatus}}{{.Reachability}}{{end}}' reachable
}

is_worker() {
  is_node_described_as "$1" '{{.Spec.Role}}{{with .ManagerStatus}} manages{{end}}' worker
}

# is_node_described_as ID FORMAT TEXT
is_node_described_as() {
  local description
  description=$(run_docker node inspect --format "$2" "$1" 2>/dev/null) || return 1
  [ "$description" = "$3" ]
}

has_no_tasks() {
  local tasks
  tasks=$(run_docker node ps --filter desired-state=running --quiet "$1" 2>/dev/null) || return 1
  [ -z "$tasks" ]
}

run_docker() { timeout 60 docker "$@" </dev/null; }

# update_node NAME ARGUMENT...: runs `docker node update`. NAME is only for the error message.
update_node() {
  local name="$1"
  local messages
  shift
  messages=$(run_docker node update "$@" 2>&1) ||
    refuse "the node $name could not be changed: $(print_reason "$messages")"
}

# print_reason MESSAGES: prints the beginning of the last line of a docker command's output.
print_reason() { printf %.200s "${1##*"$NEWLINE"}"; }

# refuse_as_manager MESSAGE: exits after this host has failed to answer as a manager.
refuse_as_manager() {
  local state
  state=$(run_docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) || state=
  if [ "$state" = locked ]; then refuse_locked; fi
  refuse "$1"
}
