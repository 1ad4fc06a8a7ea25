# shellcheck shell=sh
# Brings a project's containers back after a reboot, in a swarm that no SwarmCluster has made.
# Takes the variables of reattachUnit.sh.
# shellcheck source=components/swarm-cluster/reattachUnit.sh
. ../../swarm-cluster/reattachUnit.sh

is_root() { [ "$(id -u)" -eq 0 ]; }

check() { : "${COMPOSE_PROJECT:?}"; }

up() {
  if is_root; then
    add_reattach_unit
  elif [ ! -e "/var/lib/$REATTACH_NAME.sh" ]; then
    echo "if this host boots before the swarm's managers, its services stay down until the next up; set sudo: true for the host" >&2
  fi
}

down() { if is_root; then remove_reattach_unit; fi; }
