# Shell code that steps.ts puts in front of the docker commands of each container repair step.
set -eu

# attach ARGUMENTS: runs `docker ARGUMENTS` for a command that attaches a container to a network. A
# manager that rejoins its swarm can remove its local copy of an overlay network while a container
# is starting on that network, so a failed attachment is retried twice.
attach() {
  for _ in 1 2 3; do
    if said=$(docker "$@" 2>&1); then return; fi
    printf '%s\n' "$said" | grep -Eq 'attaching to network failed|network [a-z0-9]{25} not found' || break
  done
  printf '%s\n' "$said" >&2
  return 1
}
