# shellcheck source-path=components/etcd/scripts
# Lets an etcd cluster go on from one member's data: after so many members were lost that the quorum
# cannot return, or because the user has chosen that member. resume.sh includes this file.
#
# Variables:
#   ALONE   that member's name and an id for the incident, which may have any characters; empty if
#           no recovery was ever needed
#   CHOSEN  that member's name if the user has chosen the member, otherwise empty. The scripts of
#           the other members then run after that member's script
. ./join.sh
. ./force.sh

# Succeeds if the cluster is being recovered, and this member has not yet taken part.
has_pending_recovery() {
  local last_recovery
  [ -n "${ALONE-}" ] || return 1
  last_recovery=$(print_file_if_present "$STATE/alone") || exit
  [ "$last_recovery" != "$ALONE" ]
}

# In a repair, the incident is over, and the other members may only be off.
is_recovery_due() { has_pending_recovery && ! repairing; }

# Sets chosen_url if the user's choice applies to this run. A member without data is no side.
read_chosen_url() {
  if [ -z "${CHOSEN-}" ] || ! is_recovery_due; then return 0; fi
  if [ "$CHOSEN" = "$NAME" ] && ! has_data; then return 0; fi
  chosen_url=$(echo "$PEERS" | awk -v name="$CHOSEN" '$1 == name { print $2; exit }')
}

# Prints how long to wait for the cluster, in seconds. In a recovery, the surviving member first has
# to stop, and to copy its data.
print_answer_sec() {
  if is_recovery_due; then
    echo "$((ANSWER_SEC + 2 * STOP_SEC))"
  else
    echo "$ANSWER_SEC"
  fi
}

# Sets cluster_urls.
await_recovered_cluster() {
  local limit_sec
  limit_sec=$(print_answer_sec)
  await_cluster "$limit_sec" ||
    refuse "the member ${ALONE%% *}, from which the cluster is being recovered, does not answer with a quorum"
}

restart_as_only_member() {
  check_isolation
  stop_and_back_up "$ALONE"
  copy_certificates_for_etcd
  force_new_cluster
  give_data_to_etcd # etcd just ran as root.
  start_etcd
  await_health
}

# Succeeds if this member, which is chosen and has a quorum, must still start a cluster of its own.
# Members that differ can only rejoin a cluster in which the others with this data are a quorum.
must_continue_alone() {
  local voter_count groups own_group own_count
  await_cluster "$ANSWER_SEC" || refuse "its cluster has stopped answering"
  retry_until_answer read_member_rows
  voter_count=$(count_voters "$member_rows") || exit
  if [ "$voter_count" -eq 1 ]; then
    # This cluster may have been forced by hand, without a snapshot for the members that join.
    contains "$MEMBERS" ,
    return
  fi
  groups=$(list_data_groups "$cluster_urls") || exit
  has_several_lines "$groups" || return 1
  own_group=$(select_lines "$groups" -Fw -e "$own_client_url") || exit
  own_count=$(echo "$own_group" | awk -F , '{ print NF }') || exit
  [ "$((2 * own_count))" -le "$voter_count" ]
}
