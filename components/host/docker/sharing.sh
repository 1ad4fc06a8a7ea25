# Lets several stacks share an engine that one stack has installed, so that the last stack
# removes the engine. The file $STATE/users lists the other stacks, as project/stack. engine.sh
# includes this file, and describes the variables.

# A login without root may use the engine, but cannot remove the engine.
can_share_engine() { [ -s "${STATE:?}/owner" ] && [ -w "$STATE" ]; }

# Lists this stack under its present name.
join_users() {
  if [ "${VERB-}" = update ]; then drop_user "${FORMER_OWNER-}"; fi
  drop_user "${OWNER:?}"
  echo "$OWNER" >>"$STATE/users"
}

# drop_user MARK
drop_user() {
  local users
  [ -n "$1" ] || return 0
  users=$(print_file_if_present "$STATE/users") || exit
  has_line "$users" "$1" || return 0
  select_lines "$users" -Fvx -e "$1" -e '' >"$STATE/users.new"
  mv "$STATE/users.new" "$STATE/users"
}

# Prints the stack that gets the engine after this stack, if there is one.
print_heir() {
  local users others
  users=$(print_file_if_present "$STATE/users") || return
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
