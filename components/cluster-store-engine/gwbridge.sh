# shellcheck shell=sh
# The network docker_gwbridge, which an engine makes for the first container on a network of several
# hosts, or for its swarm, and never removes. Variables: STATE, a folder; PEERS (subnets.sh).
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh
# shellcheck source=components/docker-engine/subnets.sh
. ../docker-engine/subnets.sh

# The id of one of this project's that was still in use when its engine's settings were taken away,
# as in a replacement.
LEFT=/run/dockernet-gwbridge

# To tell a docker_gwbridge of this project's from an older one.
note_networks() {
  if [ -e "${STATE:?}/networks" ]; then return; fi
  engine_says network ls --quiet --no-trunc
  echo "${found?}" | awk -v left="$(cat "$LEFT" 2>/dev/null)" '$0 != left' >"$STATE/networks"
}

# Creates it with the engine's own options, if the engine might pick a subnet that cuts the host
# off. Other pools than the default are trusted.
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
