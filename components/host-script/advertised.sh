# shellcheck shell=sh
# advertised_addresses: prints the address and the data address with which this host's engine has
# entered its swarm, or nothing if the engine is in no swarm. Fails if the engine does not answer.
advertised_addresses() (
  told=$(timeout 20 docker info --format '{{.Swarm.LocalNodeState}} {{.DockerRootDir}}' </dev/null | grep '^[a-z]') || exit
  [ "${told%% *}" != inactive ] || exit 0
  # The engine's API does not report the data address.
  saved=$(cat "${told#* }/swarm/docker-state.json") || exit
  field() { echo "$saved" | sed -n "s/.*\"$1\":\"\\([0-9.]*\\).*/\\1/p" | grep .; }
  address=$(field AdvertiseAddr || field LocalAddr) || exit
  echo "$address $(field DataPathAddr || echo "$address")"
)
