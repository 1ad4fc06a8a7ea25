# shellcheck source-path=components/compose/prove
# Prints the engine's address and its data address in the swarm. Only root can read the data
# address, which is usually the same address.
. ../../host/library/advertised.sh

print_swarm_addresses 2>/dev/null ||
  timeout 20 docker info --format '{{.Swarm.NodeAddr}} {{.Swarm.NodeAddr}}' </dev/null
