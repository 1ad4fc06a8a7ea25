# shellcheck shell=sh
# Gives a new engine other address pools if its own would cut the host off. They are in daemon.json,
# which is written first, because a package starts the engine at once. engine.sh includes this file
# after packages.sh.
# shellcheck source=components/docker-engine/subnets.sh
. ./subnets.sh

CONFIG=/etc/docker/daemon.json

# Sets `endangered`. Subnets that the host's owner has chosen are trusted.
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

# A cluster store edits daemon.json with it (restart.sh).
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

# A file that somebody has edited stays.
remove_pools() { if cmp -s "$STATE/daemon.json" "$CONFIG"; then rm "$CONFIG"; fi; }
