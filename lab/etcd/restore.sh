# shellcheck source-path=lab/etcd
# Replaces the data of the etcd member NAME on this host with a backup. Members of the restored
# cluster and members of the old cluster never run at the same time.
#
# Verbs, in the order in which a restore runs them:
#   examine       for a file of `etcdctl snapshot save`: reads FILES from the descriptor 3, and
#                 prints the facts `version` and `token` and the keys in that file
#   look          prints facts about the member and its keys (keys.sh), and changes nothing
#   hold          holds the member's lock (restoring.sh) while heartbeats arrive on the descriptor 3
#   networks      prints the fact `networks`, with etcd's answer for the keys of the Docker engines
#   users         prints the cluster's users and roles, as facts `change` (rights.sh)
#   prepare       on the first host: reads FILES from the descriptor 3, makes a cluster of one from
#                 them beside the running member, and prints the keys of that cluster
#   withdraw      notes that a restore is under way, stops the member, and prints the fact `written`
#   list_stopped  prints the keys of the stopped member
#   switch        on the first host: moves the member's data aside, and starts the prepared cluster
#   add, join     as in replace.sh, and halt too
#   put_back      undoes a failed restore: keeps the new data as a copy, moves the old data back, and
#                 starts the member unless STARTS is no
#   finish        removes the prepared data, and the note unless KEEPS_NOTE is yes
#
# Variables, besides those of replace.sh:
#   BACKUP    a text that tells this backup from others
. ./look.sh
. ./prepare.sh

# How long the lock outlives a workstation that has gone silent, in seconds.
HEARTBEAT_SEC=60

# The wait lets a probe pass, which holds the lock for a moment.
hold() {
  create_state_folder
  exec 8>>"$RESTORE_LOCK"
  flock --wait 2 8 || refuse "another restore is running"
  echo "${RUN:?}" >"$RESTORE_LOCK"
  echo held
  while [ -n "$(timeout "$HEARTBEAT_SEC" head -c 1 <&3)" ]; do :; done
}

# The note's time tells a later restore when the member has stopped.
withdraw() {
  take_turn
  echo "${BACKUP:?}" >"$RESTORE_NOTE"
  stop_member
  touch "$RESTORE_NOTE"
  print_written
}

# Only a cluster of one serves its keys without its peers, so a scratch member starts from a copy.
list_stopped() {
  take_turn
  check_isolation
  use_temporary_folder "$(print_prepared_folder).former"
  copy_files "$WORK/data"
  scratch "$WORK/data"
  in_isolation list_keys "$SCRATCH_URL"
}

switch() {
  prepared=$(print_prepared_folder)
  [ -d "$prepared/data/member" ] || refuse "the prepared data in $prepared is gone"
  halt
  move_aside
  mkdir -p "$DATA"
  mv -T "$prepared/data/member" "$DATA/member"
  rm -rf "$prepared"
  start_member
  await_own
  print_aside
}

put_back() {
  halt
  if [ -e "$ASIDE" ]; then
    keep_restored_data
    move_back
  fi
  [ "${STARTS-}" = no ] || start_member
}

# Clients may have written to the restored cluster.
keep_restored_data() (
  ASIDE=$ASIDE-undone
  has_data || return 0
  move_aside
  print_aside
)

finish() {
  take_turn
  prepared=$(print_prepared_folder)
  rm -rf "$prepared" "$prepared.former"
  [ "${KEEPS_NOTE-}" = yes ] || rm -f "$RESTORE_NOTE"
}
