# shellcheck shell=sh
# Writes the daemon.json of a new engine: rotation of logs, and custom address pools if Docker's
# default subnets would cut the host off from a peer. The file is written before Docker is
# installed, because installing the package starts the engine at once. engine.sh includes this file
# after packages.sh.
# shellcheck source=components/docker-engine/subnets.sh
. ./subnets.sh

CONFIG=/etc/docker/daemon.json

# Succeeds if the engine needs custom address pools, and sets `endangered` to the address that would
# become unreachable. Fails if the host's administrator has already chosen subnets in daemon.json.
needs_pools() {
  endangered=$(endangered_address)
  [ -n "$endangered" ] && ! grep -Eqs '"(bip|bridge|default-address-pools)"' "$CONFIG"
}

check_pools() {
  needs_pools || return 0
  if [ -e "$CONFIG" ] || [ -L "$CONFIG" ] || [ -z "$(free_subnets)" ]; then
    refuse "its default subnets would cut this host off from $endangered, so it was not installed; set default-address-pools in $CONFIG to unused ones"
  fi
  # shellcheck disable=SC2046 # one word a program
  can_have $(pool_programs)
}

check_peers() {
  hidden=$(hidden_peer)
  [ -z "$hidden" ] ||
    refuse "the host ${hidden% *} is unreachable, because it is in the subnet of ${hidden#* }; give one of them another address (default-address-pools in $CONFIG)"
}

# Prints python3 as a required program if the engine is for a cluster store, because restart.sh uses
# Python to edit an existing daemon.json.
pool_programs() { [ "${NEWEST:?}" -gt 20 ] || echo python3:python3; }

# The driver local rotates without options. The Docker provider would take an engine's default
# options for a change of every plain container.
LOG_SETTING='"log-driver": "local"'

write_settings() {
  if needs_pools; then
    check_pools
    # shellcheck disable=SC2046 # one word a program
    need_programs engine $(pool_programs)
    pools=$(free_subnets | sed 's/.*/{"base": "&", "size": 22}/' | paste -sd , -)
    write_config "{$LOG_SETTING, \"default-address-pools\": [$pools]}"
    echo "${SUBJECT:?}: its default subnets would cut this host off from $endangered, so $CONFIG sets others" >&2
  elif [ ! -e "$CONFIG" ] && [ ! -L "$CONFIG" ] && { [ -z "$(pool_programs)" ] || has_program python3; }; then
    write_config "{$LOG_SETTING}"
  elif ! grep -qs '"log-' "$CONFIG"; then
    echo "${SUBJECT:?}: its containers' logs grow without limit; set $LOG_SETTING in $CONFIG" >&2
  fi
}

write_config() {
  echo "$1" >"${STATE:?}/daemon.json"
  mkdir -p "${CONFIG%/*}"
  cp "$STATE/daemon.json" "$CONFIG"
  sync "$STATE/daemon.json" "$CONFIG"
}

# Removes the daemon.json that write_settings created, unless someone has edited the file since.
remove_settings() { if cmp -s "$STATE/daemon.json" "$CONFIG"; then rm "$CONFIG"; fi; }
