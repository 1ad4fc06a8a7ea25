# shellcheck shell=sh
# Precedes the commands of a repair.
set -eu

# attach ARGUMENTS: runs a docker command that attaches a container. A manager that rejoins its
# swarm can remove its copy of the overlay while a container starts on it, so that error gets two
# more attempts.
attach() {
  for _ in 1 2 3; do
    if said=$(docker "$@" 2>&1); then return; fi
    printf '%s\n' "$said" | grep -Eq 'attaching to network failed|network [a-z0-9]{25} not found' || break
  done
  printf '%s\n' "$said" >&2
  return 1
}
