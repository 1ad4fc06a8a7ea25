# shellcheck source-path=components/swarm/cluster
# Finds the nodes that the program no longer declares, and demotes the managers among them. Runs on
# a manager. roles.sh describes the variables NODES, LEAVERS and WITHIN.
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/text.sh
. ./await.sh
. ./info.sh
. ./stacks.sh

NAME_LABEL=dockernet.host
ROLE_FORMAT='{{.Spec.Role}}{{with .ManagerStatus}} manages{{end}}'

# A former manager must lose its vote before a new manager gets a vote. The former manager may lead
# the swarm, and its port guard does not admit a new node. A lost manager also counts towards the
# quorum. Docker refuses to demote a manager that `docker swarm init --force-new-cluster` has left
# behind, but such a manager has no vote and no reachability.
demote_former_managers() {
  local former_nodes wanted id reachability
  former_nodes=$(list_former_nodes) || exit
  # The lost managers come first, because the others' votes are needed until then.
  for wanted in unreachable reachable; do
    for id in $former_nodes; do
      reachability=$(print_reachability "$id") || exit
      if [ "$reachability" = "$wanted" ]; then demote_node "$id"; fi
    done
  done
}

# demote_node ID
demote_node() {
  update_node "$1" "$1" --role worker
  await "${WITHIN:?}" is_worker_or_gone "$1" ||
    refuse "a node that is to be removed is still a manager after $WITHIN s"
}

# Prints the ids of the nodes that were declared once, and are not in NODES. A node without the name
# label is a person's, unless the node is among the LEAVERS, or is an earlier entry of a declared
# host. In a shared swarm, a ready node that is not among the LEAVERS may be another stack's.
# shellcheck disable=SC2016 # templates of Go, not of the shell
list_former_nodes() {
  local host='{{.Description.Hostname}}@{{.Status.Addr}}'
  local mark='{{range $key, $_ := .Spec.Labels}}{{if eq $key "'$NAME_LABEL'"}}named{{end}}{{end}}'
  local format="{{.ID}} {{.Status.State}} $host $mark"
  local declared_ids all_ids descriptions stack_count
  declared_ids=$(print_declared_ids) || return
  all_ids=$(ask_engine node ls --quiet) || return
  descriptions=$(inspect_objects node "$all_ids" "$format") || return
  stack_count=$(count_stacks) || return
  echo "$descriptions" |
    awk -v declared_ids="$declared_ids" -v leavers="${LEAVERS-}" -v stack_count="$stack_count" '
    !NF { next }
    { id = $1; state = $2; host = $3; mark = $4 }
    index(declared_ids, id) { is_declared[host] = 1; next }
    index(leavers, id) { print id; next }
    stack_count > 1 && state == "ready" { next }
    mark == "named" { print id; next }
    state != "ready" { host_of[id] = host }
    END { for (id in host_of) if (host_of[id] in is_declared) print id }'
}

# Prints how many stacks declare this manager's node.
count_stacks() {
  local data_folder stacks
  data_folder=$(print_engine_data_folder) || refuse_unanswered ""
  stacks=$(STATE=$data_folder/dockernet-swarm list_stacks) || return
  echo "$stacks" | awk 'NF { count++ } END { print count + 0 }'
}

print_declared_ids() { echo "${NODES:?}" | awk '{ printf "%s ", $1 }'; }

# print_reachability ID: prints whether a manager is reachable or unreachable. Prints nothing for a
# worker, and for a node that is gone.
print_reachability() { inspect_object node "$1" '{{with .ManagerStatus}}{{.Reachability}}{{end}}'; }

# False also after a failed request, because the managers do not answer while they elect a leader.
is_worker() { is_node_described_as "$1" "$ROLE_FORMAT" worker; }

is_worker_or_gone() {
  local description
  description=$(try_on_object node "$1" node inspect --format "$ROLE_FORMAT") || return 1
  [ "${description:-worker}" = worker ]
}

# is_node_described_as ID FORMAT TEXT
is_node_described_as() {
  local description
  description=$(run_docker node inspect --format "$2" "$1" 2>/dev/null) || return 1
  [ "$description" = "$3" ]
}

run_docker() { timeout 60 docker "$@" </dev/null; }

# update_node ID NAME OPTION...: runs `docker node update`, unless the node is gone. NAME is only
# for the error message.
update_node() {
  local id="$1" name="$2"
  local messages
  shift 2
  messages=$(try_on_object node "$id" node update "$@") ||
    refuse "the node $name could not be changed: $(print_reason "$messages")"
}

# print_reason MESSAGES: prints the beginning of the last line of a docker command's output.
print_reason() { printf %.200s "${1##*"$NEWLINE"}"; }
