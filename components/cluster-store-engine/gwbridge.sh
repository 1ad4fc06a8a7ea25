# shellcheck shell=sh
# Manages the network docker_gwbridge. Docker creates this network for a swarm, or for the first
# container on a multi-host network, and never removes the network again.
#
# Variables:
#   STATE  folder on the host that stores the ids of the Docker networks that predate dockernet
#   PEERS  addresses of other hosts, which docker_gwbridge must not make unreachable (subnets.sh)
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/docker-engine/subnets.sh
. ../docker-engine/subnets.sh

# This file holds the id of a docker_gwbridge that dockernet is responsible for but could not
# remove, because containers still used the network (as happens when the resource is replaced).
LEFT=/run/dockernet-gwbridge

# Records the ids of the networks that already exist, so that remove_gwbridge never removes a
# docker_gwbridge that predates dockernet's setup.
note_networks() {
  if [ -e "${STATE:?}/networks" ]; then return; fi
  engine_says network ls --quiet --no-trunc
  echo "${found?}" | awk -v left="$(cat "$LEFT" 2>/dev/null)" '$0 != left' >"$STATE/networks"
}

# Creates docker_gwbridge on a free subnet, with Docker's usual options, if Docker might otherwise
# pick a subnet that cuts the host off from a peer. Does nothing if the engine has custom address
# pools.
place_gwbridge() {
  endangered=$(endangered_address)
  if [ -z "$endangered" ] || engine_has network docker_gwbridge '{{.Id}}'; then return; fi
  engine_says info --format '{{json .}}'
  case $found in *'"DefaultAddressPools":[{'*) return ;; esac
  subnet=$(free_subnets | sed -n 1p)
  [ -n "$subnet" ] ||
    refuse "its network docker_gwbridge would cut this host off from $endangered; set default-address-pools in daemon.json to unused subnets"
  option=com.docker.network.bridge
  timeout 60 docker network create --subnet "$subnet" --opt $option.name=docker_gwbridge --opt $option.enable_icc=false \
    --opt $option.enable_ip_masquerade=true docker_gwbridge </dev/null >/dev/null
}

remove_gwbridge() {
  if [ ! -e "$STATE/networks" ]; then return; fi
  rm -f "$LEFT"
  if ! engine_has network docker_gwbridge '{{.Id}} {{len .Containers}}' || grep -Fqx "${found% *}" "$STATE/networks"; then return; fi
  if [ "${found#* }" = 0 ]; then timeout 20 docker network rm docker_gwbridge >/dev/null; else echo "${found% *}" >"$LEFT"; fi
}
