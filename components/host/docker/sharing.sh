# shellcheck source-path=components/host/docker
# Lets several stacks share an engine that one stack has installed, so that the last stack
# removes the engine. The file $STATE/users lists the other stacks, as project/stack. engine.sh
# includes this file, and describes the variables.
. ../library/userList.sh

# A login without root may use the engine, but cannot remove the engine.
can_share_engine() { [ -s "${STATE:?}/owner" ] && [ -w "$STATE" ]; }

# Lists this stack under its present name.
join_users() {
  if [ "${VERB-}" = update ]; then drop_user "${FORMER_OWNER-}"; fi
  add_user "${OWNER:?}"
}

# After a host has lost its disk, the first stack to be repaired installs a new engine. That stack
# would not pass the engine on to a stack that is missing from the new list.
probe_shared_engine() {
  local users
  can_share_engine || return 0
  if has_our_mark; then return 0; fi
  users=$(list_users) || exit
  has_line "$users" "${OWNER:?}" || drifted "another stack has installed the engine anew"
}

# Prints the stack that gets the engine after this stack, if there is one.
print_heir() {
  local users others
  users=$(list_users) || return
  others=$(select_lines "$users" -Fvx -e "${OWNER:?}") || return
  echo "${others%%"${NEWLINE:?}"*}"
}

# pass_engine_to MARK
pass_engine_to() {
  drop_user "${OWNER:?}"
  write_owner_mark "$1"
  echo "${SUBJECT:?}: the stack $1 uses the engine too, so the engine stays installed until that stack is destroyed" >&2
}

# write_owner_mark MARK
write_owner_mark() {
  echo "$1" >"$STATE/owner.new"
  sync "$STATE/owner.new"
  mv "$STATE/owner.new" "$STATE/owner"
}
