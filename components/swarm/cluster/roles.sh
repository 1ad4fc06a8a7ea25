# shellcheck source-path=components/swarm/cluster
# Sets the role, availability and labels of each node of a swarm. The script runs on a manager.
# Nodes that are no longer listed in NODES are demoted, drained and removed. Nodes are changed one
# at a time, so that the changes never cost the managers their quorum.
#
# Variables:
#   NODES    one line per node: id, name, role, availability, and labels as KEY=VALUE
#   LEAVERS  the ids of nodes that the stack has joined and no longer declares; may be empty
#   CLUSTER  the id of the swarm
#   WITHIN   how many seconds to wait for a node to become ready, and for the tasks of a removed
#            node to move
. ./formerNodes.sh
. ./locked.sh

SUBJECT="swarm ${CLUSTER:?}"

check() {
  local messages
  messages=$(run_docker node ls --quiet 2>&1) ||
    refuse_as_manager "this host is not a manager, or has no quorum: $(print_reason "$messages")"
}

up() {
  await_declared_managers
  demote_former_managers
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

# The swarm keeps its former managers unless their successors are there.
await_declared_managers() {
  local id name role
  while read -r id name role _; do
    if [ "$role" = manager ]; then await_node "$id" "$name"; fi
  done <<EOT
${NODES:?}
EOT
}

# await_node ID NAME
await_node() { await "$WITHIN" is_ready "$1" || refuse "the node $2 is not ready after $WITHIN s"; }

# configure_nodes ROLE: applies the settings of all declared nodes with that role.
configure_nodes() {
  local id name role availability labels
  while read -r id name role availability labels; do
    [ "$role" = "$1" ] || continue
    await_node "$id" "$name"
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
  update_node "$id" "$name" "$@"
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
    run_on_objects node "$id" node rm --force >/dev/null
  done
}

# drain_node ID
drain_node() {
  update_node "$1" "$1" --availability drain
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

has_no_tasks() {
  local tasks
  tasks=$(try_on_object node "$1" node ps --filter desired-state=running --quiet) || return 1
  [ -z "$tasks" ]
}

# refuse_as_manager MESSAGE: exits after this host has failed to answer as a manager.
refuse_as_manager() {
  local state
  state=$(run_docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) || state=
  if [ "$state" = locked ]; then refuse_locked; fi
  refuse "$1"
}
