# shellcheck source-path=components/swarm/cluster
# Records which stacks declare this host's swarm node, so that the node leaves its swarm with the
# last of them. A stack with an OWNER is in the file $STATE/owner, which keeps other owners out. Any
# other stack is in the file $STATE/users. membership.sh includes this file, and node.sh describes
# the variables.
#
# A stack leaves another stack's owner mark as it is. The script that Pulumi has stored for the
# owner may know nothing of the file `users`, but clears the mark when the owner gives the node up.
. ../../host/library/userList.sh

# Prints each stack that declares the node, as project/stack.
list_stacks() {
  local mark users
  mark=$(print_file_if_present "${STATE:?}/owner") || return
  users=$(list_users) || return
  printf '%s\n' "$mark" "$users" | awk 'NF && !is_seen[$0]++'
}

list_other_stacks() {
  local stacks
  stacks=$(list_stacks) || return
  select_lines "$stacks" -Fvx -e "${OWNER-}" -e "${STACK-}" -e ''
}

# Records this stack under its present name.
add_own_stack() {
  if [ "${VERB-}" = update ]; then drop_stack "${FORMER_OWNER-}"; fi
  if [ -n "${OWNER-}" ]; then
    echo "$OWNER" >"$STATE/owner"
  elif [ -n "${STACK-}" ]; then
    drop_stack "$STACK"
    add_user "$STACK"
  fi
}

drop_own_stack() {
  drop_stack "${OWNER-}"
  drop_stack "${STACK-}"
}

# drop_stack MARK
drop_stack() {
  local mark
  [ -n "$1" ] || return 0
  drop_user "$1"
  mark=$(print_file_if_present "$STATE/owner") || exit
  if [ "$mark" = "$1" ]; then : >"$STATE/owner"; fi
}

drop_all_stacks() {
  : >"$STATE/owner"
  rm -f "$STATE/users"
}

# with_stacks_lock COMMAND...: without the lock, two stacks that are destroyed at the same time
# could each leave the node to the other stack. The lock is on the engine's data folder, because the
# last stack removes STATE.
with_stacks_lock() {
  exec 7<"${ENGINE_DATA:?}"
  if has_program flock; then flock 7; fi
  "$@"
  exec 7<&-
}
