# shellcheck source-path=components/overlay/engine
# Manages the network docker_gwbridge. Docker creates this network for a swarm, or for the first
# container on a multi-host network, and never removes the network again.
#
# Variables:
#   STATE  folder on the host that stores the ids of the Docker networks that predate dockernet
#   PEERS  addresses of other hosts, which docker_gwbridge must not make unreachable (subnets.sh)
. ../../host/library/engineObjects.sh
. ../../host/library/text.sh
. ../../host/docker/subnets.sh

# This file holds the id of a docker_gwbridge that dockernet is responsible for but could not
# remove, because containers still used the network (as happens when the resource is replaced).
LEFTOVER_GWBRIDGE=/run/dockernet-gwbridge

# Records the ids of the networks that already exist, so that remove_gwbridge never removes a
# docker_gwbridge that predates dockernet's setup.
record_existing_networks() {
  local all_ids leftover_id older_ids
  if [ -e "${STATE:?}/networks" ]; then return 0; fi
  all_ids=$(ask_engine network ls --quiet --no-trunc) || exit
  leftover_id=$(print_file_if_present "$LEFTOVER_GWBRIDGE") || exit
  older_ids=$(select_lines "$all_ids" -Fxv -e "$leftover_id") || exit
  echo "$older_ids" >"$STATE/networks"
}

# Creates docker_gwbridge on a free subnet if Docker might otherwise pick a subnet that cuts the
# host off from a peer. Does nothing if the engine has custom address pools.
create_gwbridge_clear_of_peers() {
  local endangered_peer engine_info subnets
  endangered_peer=$(print_endangered_address) || exit
  [ -n "$endangered_peer" ] || return 0
  if object_exists network docker_gwbridge; then return 0; fi
  engine_info=$(ask_engine info --format '{{json .}}') || exit
  if contains "$engine_info" '"DefaultAddressPools":[{'; then return 0; fi
  subnets=$(list_free_subnets) || exit
  [ -n "$subnets" ] ||
    refuse "its network docker_gwbridge would cut this host off from $endangered_peer; set default-address-pools in daemon.json to unused subnets"
  create_gwbridge "${subnets%%"$NEWLINE"*}"
}

# create_gwbridge SUBNET: uses the same options as Docker.
create_gwbridge() {
  timeout 60 docker network create --subnet "$1" \
    --opt com.docker.network.bridge.name=docker_gwbridge \
    --opt com.docker.network.bridge.enable_icc=false \
    --opt com.docker.network.bridge.enable_ip_masquerade=true \
    docker_gwbridge </dev/null >/dev/null
}

# Removes docker_gwbridge, unless it predates dockernet's setup or containers still use it.
remove_gwbridge() {
  local summary gwbridge_id container_count older_ids
  [ -e "$STATE/networks" ] || return 0
  rm -f "$LEFTOVER_GWBRIDGE"
  summary=$(inspect_object network docker_gwbridge '{{.Id}} {{len .Containers}}') || exit
  [ -n "$summary" ] || return 0
  gwbridge_id=${summary% *}
  container_count=${summary#* }
  older_ids=$(cat "$STATE/networks") || exit
  if has_line "$older_ids" "$gwbridge_id"; then return 0; fi
  if [ "$container_count" = 0 ]; then
    timeout 20 docker network rm docker_gwbridge >/dev/null
  else
    echo "$gwbridge_id" >"$LEFTOVER_GWBRIDGE"
  fi
}
