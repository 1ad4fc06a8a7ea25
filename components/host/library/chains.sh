# shellcheck source-path=components/host/library
# Writes, lists and removes an iptables chain. A unit runs these functions without `set -e`, so each
# function checks its commands itself.
#
# Variables:
#   TABLE         the chain's table
#   PARENT_CHAIN  the chain that jumps to the written chain
. ./text.sh

TABLE=filter

# write_chain PROGRAM NAME RULES [POSITION]: replaces a chain's rules in one transaction, so that no
# packet meets half of the rules. A missing jump is inserted at POSITION, by default at the top.
write_chain() {
  local program="$1" name="$2" rules="$3" position="${4:-1}"
  local parent_rules commands
  parent_rules=$("$program" --wait -t "$TABLE" -S "${PARENT_CHAIN:?}") || return
  commands=$(echo "$rules" | sed "/^\$/d; s/^/-A $name /") || return
  if ! has_line "$parent_rules" "-A $PARENT_CHAIN -j $name"; then
    commands="$commands$NEWLINE-I $PARENT_CHAIN $position -j $name"
  fi
  commit_commands "$program" ":$name - [0:0]" "$commands"
}

# print_chain PROGRAM NAME: prints a chain and the jump to the chain, as the kernel has them.
print_chain() {
  local all_rules
  all_rules=$("$1" --wait -t "$TABLE" -S) || return
  echo "$all_rules" |
    awk -v name="$2" -v jump="-A ${PARENT_CHAIN:?} -j $2" '$2 == name || $0 == jump'
}

# remove_chain PROGRAM NAME
remove_chain() {
  local program="$1" name="$2"
  local listing jump_deletions
  listing=$(print_chain "$program" "$name") || return
  [ -n "$listing" ] || return 0
  jump_deletions=$(echo "$listing" | sed -n "s/^-A $PARENT_CHAIN /-D $PARENT_CHAIN /p") || return
  commit_commands "$program" ${jump_deletions:+"$jump_deletions"} "-F $name" "-X $name"
}

# commit_commands PROGRAM LINE...: changes the table in one transaction.
commit_commands() {
  local program="$1"
  shift
  printf '%s\n' "*$TABLE" "$@" COMMIT | "$program-restore" --wait --noflush
}
