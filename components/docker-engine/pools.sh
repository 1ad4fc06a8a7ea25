# shellcheck shell=sh
# Gives a new engine custom address pools if Docker's default subnets would cut the host off from a
# peer. The pools are written to daemon.json before Docker is installed, because installing the
# package starts the engine at once. engine.sh includes this file after packages.sh.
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

write_pools() {
  needs_pools || return 0
  check_pools
  # shellcheck disable=SC2046 # one word a program
  need_programs engine $(pool_programs)
  pools=$(free_subnets | sed 's/.*/{"base": "&", "size": 22}/' | paste -sd , -)
  echo "{\"default-address-pools\": [$pools]}" >"${STATE:?}/daemon.json"
  mkdir -p "${CONFIG%/*}"
  cp "$STATE/daemon.json" "$CONFIG"
  sync "$STATE/daemon.json" "$CONFIG"
  echo "${SUBJECT:?}: its default subnets would cut this host off from $endangered, so $CONFIG sets others" >&2
}

# Removes the daemon.json that write_pools created, unless someone has edited the file since.
remove_pools() { if cmp -s "$STATE/daemon.json" "$CONFIG"; then rm "$CONFIG"; fi; }
