# shellcheck shell=sh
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/swarm-cluster/await.sh
. ./await.sh
# shellcheck source=components/swarm-cluster/locked.sh
. ./locked.sh

SUBJECT="swarm ${CLUSTER:?}"
NAME_LABEL=dockernet.host

engine() { timeout 60 docker "$@" </dev/null; }
node() { engine node inspect --format "$2" "$1" 2>/dev/null; }

# refuse_as_manager MESSAGE: exits after this host has failed to answer as a manager.
refuse_as_manager() {
  state=$(engine info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) || state=
  if [ "$state" = locked ]; then refuse_locked; fi
  refuse "$1"
}

check() {
  said=$(engine node ls --quiet 2>&1) || refuse_as_manager "this host is not a manager, or has no quorum: $(echo "$said" | tail -n 1 | cut -c 1-200)"
}

is_ready() { [ "$(node "$1" '{{.Status.State}}')" = ready ]; }
# reachability ID: prints whether a manager is reachable or unreachable. Prints nothing for a
# worker.
reachability() { node "$1" '{{with .ManagerStatus}}{{.Reachability}}{{end}}'; }
is_reachable() { [ "$(reachability "$1")" = reachable ]; }
has_left() { tasks=$(engine node ps --filter desired-state=running --quiet "$1" 2>/dev/null) && [ -z "$tasks" ]; }

# settle ID NAME ROLE AVAILABILITY [KEY=VALUE...]: gives a node its role, availability and labels,
# and waits until the role has taken effect.
settle() {
  id=$1 name=$2 role=$3 availability=$4
  shift 4
  await "$WITHIN" is_ready "$id" || refuse "the node $name is not ready after $WITHIN s"
  set -- "$@" "$NAME_LABEL=$name"
  labels=" $* "
  set -- --role "$role" --availability "$availability"
  # shellcheck disable=SC2016 # a template of Go, not of the shell
  engine_has node "$id" '{{range $key, $value := .Spec.Labels}}{{$key}} {{end}}' || refuse "the node $name is not in the swarm"
  for key in $found; do
    case $labels in *" $key="*) ;; *) set -- "$@" --label-rm "$key" ;; esac
  done
  for label in $labels; do set -- "$@" --label-add "$label"; done
  update "$name" "$@" "$id"
  if [ "$role" = manager ]; then
    await "$WITHIN" is_reachable "$id" || refuse "the manager $name is not reachable after $WITHIN s"
  else
    await "$WITHIN" is_worker "$id" || refuse "the node $name is still a manager after $WITHIN s"
  fi
}

# update NAME ARGUMENT...: runs `docker node update`, and exits with an error that names the node if
# the command fails.
update() {
  name=$1
  shift
  said=$(engine node update "$@" 2>&1) || refuse "the node $name could not be changed: $(echo "$said" | tail -n 1 | cut -c 1-200)"
}

# settle_all ROLE: applies the settings of all nodes with the given role. Call this for managers
# before workers, because a swarm must never be left without a manager.
settle_all() {
  while read -r id name role rest; do
    # shellcheck disable=SC2086 # one word a label
    if [ "$role" = "$1" ]; then settle "$id" "$name" "$role" $rest; fi
  done <<EOT
${NODES:?}
EOT
}

# find_others: sets `others` to the ids of the nodes that were declared once, and are not in NODES.
# A node without the name label is a person's, unless the node is among the LEAVERS, or is an earlier
# entry of a listed host.
find_others() {
  engine_says node ls --quiet
  # shellcheck disable=SC2086 # one word a node
  engine_says node inspect --format "{{.ID}} {{.Status.State}} {{.Description.Hostname}}@{{.Status.Addr}} {{range \$key, \$_ := .Spec.Labels}}{{if eq \$key \"$NAME_LABEL\"}}named{{end}}{{end}}" $found
  others=$(echo "$found" | awk -v listed="$(echo "$NODES" | cut -d ' ' -f 1 | paste -sd ' ' -)" -v leavers="${LEAVERS-}" '
    index(listed, $1) { is_listed[$3] = 1; next }
    $4 == "named" || index(leavers, $1) { print $1; next }
    $2 != "ready" { host_of[$1] = $3 }
    END { for (id in host_of) if (host_of[id] in is_listed) print id }')
}

# remove_lost: removes the unreachable managers that are not listed in NODES. These managers count
# towards the quorum until they are removed, so they must go before other nodes are promoted.
remove_lost() {
  find_others
  for id in $others; do
    if [ "$(reachability "$id")" = unreachable ]; then remove "$id"; fi
  done
}

remove_others() {
  find_others
  for id in $others; do
    engine_has node "$id" '{{.Status.State}}' || continue
    # Drain only a node that is ready, because a node that is down never gives up its tasks.
    if [ "$found" = ready ]; then
      update "$id" --availability drain "$id"
      await "$WITHIN" has_left "$id" || refuse "tasks of a node that is to be removed are still there after $WITHIN s"
    fi
    remove "$id"
  done
}

# remove ID: removes a node from the swarm, demoting it first if it is a voting manager. A manager
# that was left behind by `docker swarm init --force-new-cluster` has no vote, and Docker refuses to
# demote it.
remove() {
  if [ -n "$(reachability "$1")" ]; then
    update "$1" --role worker "$1"
    await "$WITHIN" is_worker "$1" || refuse "a node that is to be removed is still a manager after $WITHIN s"
  fi
  engine node rm --force "$1" >/dev/null
}

is_worker() { [ "$(node "$1" '{{.Spec.Role}} {{with .ManagerStatus}}manages{{end}}')" = "worker " ]; }

up() {
  remove_lost
  settle_all manager
  settle_all worker
  remove_others
  echo "$(echo "$NODES" | grep -c '^[^ ]* [^ ]* manager ') managers, $(echo "$NODES" | grep -c .) nodes"
}

# holds: probes the swarm's nodes for drift. Labels and nodes that were added by hand do not count
# as drift.
holds() {
  # shellcheck disable=SC2016,SC2046 # a template of Go; one word a node
  asked node inspect --format '{{.ID}} {{.Status.State}} {{.Spec.Role}} {{.Spec.Availability}} {{range $key, $value := .Spec.Labels}}{{$key}}={{$value}} {{end}}' \
    $(echo "${NODES:?}" | cut -d ' ' -f 1) || refuse_as_manager "this manager does not describe all nodes: $(echo "$found" | tail -n 1)"
  wrong=
  while read -r id name role availability labels; do
    line=$(echo "$found" | grep "^$id ")
    # If a swarm node is not ready, fail instead of reporting drift. Drift would make this script
    # run again, and that run would only wait for the node and then fail.
    case $line in "$id ready "*) ;; *) refuse "the node $name is not ready" ;; esac
    case $line in "$id ready $role $availability "*) ;; *) wrong="the node $name is not $role and $availability" ;; esac
    for label in $labels "$NAME_LABEL=$name"; do
      case "$line " in *" $label "*) ;; *) wrong="the node $name lacks the label $label" ;; esac
    done
  done <<EOT
$NODES
EOT
  [ -z "$wrong" ] || drifted "$wrong"
}

down() { :; }
