# shellcheck source-path=components/host/docker
# Writes the daemon.json of a new engine: rotation of logs, and custom address pools if Docker's
# default subnets would cut the host off from a peer. The file is written before Docker is
# installed, because installing the package starts the engine at once. engine.sh includes this file
# after packages.sh.
. ./subnets.sh

CONFIG=/etc/docker/daemon.json

# The driver local rotates without options. The Docker provider would take an engine's default
# options for a change of every plain container.
LOG_SETTING='"log-driver": "local"'

check_peers() {
  local peer_and_bridge
  peer_and_bridge=$(print_hidden_peer) || exit
  [ -z "$peer_and_bridge" ] ||
    refuse "the host ${peer_and_bridge% *} is unreachable, because it is in the subnet of ${peer_and_bridge#* }; give one of them another address (default-address-pools in $CONFIG)"
}

# Refuses if the engine needs custom address pools, and dockernet cannot set them.
check_pools() {
  local address subnets
  address=$(print_address_needing_pools) || exit
  [ -n "$address" ] || return 0
  subnets=$(list_free_subnets) || exit
  if has_config || [ -z "$subnets" ]; then
    refuse "its default subnets would cut this host off from $address, so it was not installed; set default-address-pools in $CONFIG to unused ones"
  fi
  if is_for_cluster_store; then check_installable python3:python3; fi
}

write_settings() {
  local address
  address=$(print_address_needing_pools) || exit
  if [ -n "$address" ]; then
    check_pools
    write_config_with_pools
    echo "${SUBJECT:?}: its default subnets would cut this host off from $address, so $CONFIG sets others" >&2
  elif ! has_config && is_config_editable; then
    write_config "{$LOG_SETTING}"
  elif ! has_setting '"log-'; then
    echo "${SUBJECT:?}: its containers' logs grow without limit; set $LOG_SETTING in $CONFIG" >&2
  fi
}

# Removes the daemon.json that write_settings created, unless someone has edited the file since.
remove_settings() {
  local written current
  if [ ! -f "$STATE/daemon.json" ] || [ ! -f "$CONFIG" ]; then return; fi
  written=$(cat "$STATE/daemon.json") || exit
  current=$(cat "$CONFIG") || exit
  if [ "$current" = "$written" ]; then rm "$CONFIG"; fi
}

# Prints the address that would become unreachable without custom address pools. Prints nothing if
# there is no such address, or if the host's administrator has already chosen subnets.
print_address_needing_pools() {
  local address
  address=$(print_endangered_address) || return
  if [ -z "$address" ] || has_setting '"(bip|bridge|default-address-pools)"'; then return; fi
  echo "$address"
}

has_config() { [ -e "$CONFIG" ] || [ -L "$CONFIG" ]; }

# has_setting PATTERN: false also for a user who may not read daemon.json.
has_setting() {
  local settings
  [ -r "$CONFIG" ] || return 1
  settings=$(cat "$CONFIG") || exit
  matches "$settings" "$1"
}

is_for_cluster_store() { [ "${NEWEST:?}" -le 20 ]; }

# On an engine with a cluster store, restart.sh uses Python to edit an existing daemon.json.
is_config_editable() { ! is_for_cluster_store || has_program python3; }

write_config_with_pools() {
  local subnets subnet pools=
  if is_for_cluster_store; then ensure_programs engine python3:python3; fi
  subnets=$(list_free_subnets) || exit
  for subnet in $subnets; do
    pools="${pools:+$pools,}{\"base\": \"$subnet\", \"size\": 22}"
  done
  write_config "{$LOG_SETTING, \"default-address-pools\": [$pools]}"
}

# write_config JSON
write_config() {
  echo "$1" >"${STATE:?}/daemon.json"
  mkdir -p "${CONFIG%/*}"
  cp "$STATE/daemon.json" "$CONFIG"
  sync "$STATE/daemon.json" "$CONFIG"
}
