# shellcheck source-path=components/compose/declare
# Brings a project's containers back after a reboot, in a swarm that no SwarmCluster has made.
# Takes the variables of reattachUnit.sh.
. ../../swarm/cluster/reattachUnit.sh

check() { : "${COMPOSE_PROJECT:?}"; }

up() {
  if is_root; then
    add_reattach_unit
  elif [ ! -e "/var/lib/$REATTACH_NAME.sh" ]; then
    echo "if this host boots before the swarm's managers, its services stay down until the next up; set sudo: true for the host" >&2
  fi
}

down() {
  if is_root; then remove_reattach_unit; fi
}

# Exits the script if the user's id cannot be read.
is_root() {
  local user_id
  user_id=$(id -u) || exit
  [ "$user_id" -eq 0 ]
}
