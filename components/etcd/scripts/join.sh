# shellcheck source-path=components/etcd/scripts
# Starts the etcd member NAME without data: the member either bootstraps a new cluster with the
# other members, or joins the running cluster.
#
# Variables:
#   MEMBERS  all configured members, in the format of --initial-cluster
#   EXISTS   whether the cluster may have been running when its members or hosts last changed: yes,
#            no or lost (etcd/members/rosterRules.ts)
#   RESTORE  the command that restores a backup
. ./copies.sh
. ./leave.sh

# Timeouts in seconds: for the running cluster to respond, and for a new member to catch up.
ANSWER_SEC=$((30 + 4 * EXTRA_SEC))
CATCH_UP_SEC=$((120 + 4 * EXTRA_SEC))

# bootstrap_or_join SEC: waits SEC seconds for the running cluster. As a safeguard, etcd itself
# refuses to bootstrap again while members of the running cluster respond.
bootstrap_or_join() {
  if is_bootstrap_allowed && ! find_cluster 1; then
    start_without_data "${MEMBERS:?}" new
    return
  fi
  [ -n "$cluster_urls" ] || await_cluster "$1" || refuse_join_without_quorum
  join_cluster
}

# Replaces the member's data with the data of the running cluster, and keeps a copy.
join_anew() {
  back_up_and_discard_data
  await_cluster "$ANSWER_SEC" || refuse_join_without_quorum
  join_cluster
}

# The variable EXISTS (whether the cluster may be running) cannot decide this alone, because it
# keeps its value after the cluster has started. Once the cluster has had a quorum, every run of
# this script counts as a repair (hasExisted in members.ts), and a repair never bootstraps.
is_bootstrap_allowed() {
  if repairing; then return 1; fi
  case $EXISTS-$VERB in no-up | lost-*) return 0 ;; esac
  return 1
}

# start_without_data LIST STATE: starts etcd with LIST as its --initial-cluster, and STATE (new or
# existing) as its --initial-cluster-state.
start_without_data() {
  stop_etcd # systemd keeps starting a member that has lost its data, with the old flags.
  : >"$MAY_BE_EMPTY"
  echo "--initial-cluster-token $TOKEN --initial-cluster $1 --initial-cluster-state $2" \
    >"$STATE/bootstrap"
  start_etcd
}

# await_cluster SEC: sets cluster_urls. Fails if no member answers with a quorum in that time.
await_cluster() {
  local deadline
  deadline=$(print_deadline "$1") || exit
  until find_cluster 3; do
    if is_past "$deadline"; then return 1; fi
    sleep 1
  done
}

refuse_join_without_quorum() {
  local urls other_member advice
  urls=$(print_client_urls | sed 's/,/, /g')
  other_member=$(print_other_member)
  advice=$(print_recovery_advice "$other_member")
  refuse "it has no data, and no member of its cluster answers with a quorum ($urls), so it cannot join. The other members must run, and this host must reach them at these URLs; $advice. If none has it, restore a backup: ${RESTORE-}. If all hosts are new, or for an empty cluster, first replace the cluster's token (pulumi up --replace, with the resource that ends in -creation)"
}

# Prints the other member's name in a two-member cluster, or else the placeholder MEMBER.
print_other_member() {
  echo "$MEMBERS" | tr , '\n' | awk -F = -v own="${NAME:?}" '
    $1 != own { other = $1; count++ }
    END { print count == 1 ? other : "MEMBER" }'
}

# Counts the pauses between the attempts instead of reading the clock, so that the wait for the
# cluster lock, while other members join, does not use up this member's time.
join_cluster() {
  local paused_sec=0
  while [ "$paused_sec" -lt "$CATCH_UP_SEC" ]; do
    with_cluster_lock try_to_join
    [ "$step_exit_code" -eq "$TRY_AGAIN" ] || return 0
    sleep 1
    paused_sec=$((paused_sec + 1))
  done
  refuse "the cluster has refused to add this member for more than $CATCH_UP_SEC s: $(cat "$STATE/refusal")"
}

try_to_join() {
  local initial_cluster
  remove_blocking_members
  is_registered || register_member
  initial_cluster=$(print_initial_cluster)
  start_without_data "$initial_cluster" existing
  promote_to_voter
}

# postpone_join REASON: ends this attempt, and saves the REASON for the error after the last one.
postpone_join() {
  echo "$1" >"$STATE/refusal"
  exit "$TRY_AGAIN"
}

remove_blocking_members() {
  local rows row
  rows=$(list_member_rows_with_retries "$cluster_urls")
  echo "$rows" | while read -r row; do
    is_blocking_member "$row" "$NAME" "$own_peer_url" || continue
    remove_member "$cluster_urls" "$row" || postpone_join "$removal_error"
  done
}

# is_blocking_member ROW NAME PEER_URL: succeeds for an entry that would keep the cluster from
# accepting the new member NAME at PEER_URL: that member's own old entry, whose data is lost, or an
# unresponsive member that is no longer configured.
is_blocking_member() {
  local new_name="$2" new_peer_url="$3"
  local status name peer_url client_url
  status=$(print_row_status "$1") || exit
  name=$(print_row_name "$1") || exit
  peer_url=$(print_row_peer_url "$1") || exit
  client_url=$(print_row_client_url "$1") || exit
  if [ "$peer_url" = "$new_peer_url" ] && [ "${name:-$new_name}" = "$new_name" ]; then
    [ "$status" = started ] # An earlier attempt has added an unstarted entry, which is used again.
    return
  fi
  if [ "$name" != "$new_name" ] && is_configured_member "$name" "$peer_url"; then return 1; fi
  [ -z "$client_url" ] || ! is_healthy "$client_url" 2
}

# is_configured_member NAME PEER_URL: succeeds if a member in MEMBERS has this name or this peer
# URL. Either match is enough, because etcd still lists a member whose address changed under its old
# URL, and lists a member that has not started without a name.
is_configured_member() { contains ",$MEMBERS," ",${1:-=}=" || contains ",$MEMBERS," "=$2,"; }

# Succeeds if the cluster lists this member's peer URL. False also if the cluster does not respond,
# which does no harm, because etcd refuses to add the same peer URL twice.
is_registered() {
  local rows
  rows=$(list_member_rows "$cluster_urls") || return 1
  contains "$rows" ", $own_peer_url, "
}

register_member() {
  local learner_flag output
  learner_flag=$(print_learner_flag)
  # shellcheck disable=SC2086 # a flag or none
  set -- member add "$NAME" --peer-urls "$own_peer_url" $learner_flag
  output=$(run_etcdctl "$cluster_urls" 5 "$@") || postpone_join "$(print_etcdctl_reason "$output")"
  until is_registered; do sleep 0.1; done
}

# Prints the flag --learner, except for etcd 3.3, which has no learners. A learner does not vote
# until it has caught up, so adding a learner cannot cost the cluster its quorum.
print_learner_flag() {
  local folder version minor
  folder=$(print_program_folder) || return
  version=$(print_etcd_version "$folder/etcd") || return
  minor=$(print_minor_version "$version")
  [ "$minor" = 3 ] || echo --learner
}

# Prints the running cluster's members in the format of --initial-cluster. The other members get
# placeholder names, because a member that has not started has no name, and etcd compares only the
# URLs.
print_initial_cluster() {
  local rows
  rows=$(list_member_rows_with_retries "$cluster_urls") || return
  echo "$rows" | awk -F ', ' -v name="$NAME" -v own="$own_peer_url" '{
    peer_urls = $4
    count = split(peer_urls, urls, ",")
    for (i = 1; i <= count; i++)
      printf "%s%s=%s", (printed++ ? "," : ""), (urls[i] == own ? name : "m" NR), urls[i]
  }'
}

# Retries, because etcd refuses the promotion until the learner has caught up with the leader. With
# authentication only the leader can promote, because a follower passes on no user.
promote_to_voter() {
  local deadline id leader_url output
  deadline=$(print_deadline "$CATCH_UP_SEC")
  until is_voter; do
    id=$(print_member_id) || id=
    leader_url=$(print_leader_url "$cluster_urls")
    output=$(run_etcdctl "$leader_url" 3 member promote "$id") || :
    if is_past "$deadline"; then
      echo "etcd member $NAME: it has not caught up with its cluster after $CATCH_UP_SEC s ($(print_etcdctl_reason "$output"))" >&2
      explain_no_quorum >&2
      return 1
    fi
    renew_cluster_lock
    sleep 0.3
  done
  await_health
  check_joined_data
}

# A member that has joined with other data than the cluster's must not serve that data.
check_joined_data() {
  local groups
  retry_until_answer read_data_groups
  has_line "$data_groups" "$own_client_url" || return 0
  groups=$(select_lines "$data_groups" -Fvx -e "$own_client_url")
  echo "$SUBJECT: after the join, $(print_difference "$groups$NEWLINE$own_client_url")" >&2
  leave_cluster_or_refuse
  stop_etcd
  refuse "it has left the cluster again. Fix: $(print_choice_advice "$groups")"
}

# Sets data_groups to the result of list_data_groups. Fails unless this member and another answer.
read_data_groups() {
  find_cluster 2 || return
  contains "$cluster_urls" , || return
  contains ",$cluster_urls," ",$own_client_url," || return
  data_groups=$(list_data_groups "$cluster_urls")
}

is_voter() {
  local role
  role=$(print_member_role)
  [ "$role" = voter ]
}
