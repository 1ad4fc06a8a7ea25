# shellcheck source-path=components/etcd/scripts
# Decides what becomes of the etcd member NAME if the member already has data. The member keeps its
# data even if the configured list of members has changed. It keeps a copy and joins anew only if:
#   - the cluster goes on from another member's data (alone.sh),
#   - its own cluster has removed the member, or
#   - etcd cannot use the data.
# The last two cases need a running cluster that has most of the configured members. Any other
# cluster that lacks this member is one side of a split, and the user chooses between the sides.
#
# Variables:
#   MEMBERS  all configured members, in the format of --initial-cluster
#   PEERS    as in cluster.sh
. ./alone.sh
. ./reconfigure.sh
. ./storage.sh

# How long a member that has just started is watched for a quorum or an error, in seconds.
SETTLE_SEC=$((15 + EXTRA_SEC))

resume_member() {
  cluster_urls=
  check_access "$own_client_url"
  if [ "$chosen_url" = "$own_client_url" ]; then
    resume_as_chosen_member
  elif [ -n "$chosen_url" ]; then
    follow_chosen_member
  elif is_healthy "$own_client_url" 1; then
    apply_configuration voter
  elif find_cluster 2; then
    return_to_cluster
  elif ! is_recovery_due; then
    start_or_replace_data apply_configuration voter
  elif [ "${ALONE%% *}" = "$NAME" ]; then
    restart_as_only_member
  else
    await_recovered_cluster
    return_to_cluster
  fi
}

resume_as_chosen_member() {
  local has_quorum=no
  if is_healthy "$own_client_url" 1; then
    has_quorum=yes
  elif find_cluster_that_lists_member; then
    start_as_listed_member
    await_health
    has_quorum=yes
  fi
  if [ "$has_quorum" = no ] || must_continue_alone; then
    restart_as_only_member
  else
    apply_configuration voter
  fi
  update_peer_url "$own_client_url" "$own_peer_url" # A restored snapshot may name another URL.
}

# Sets cluster_urls to a member with a quorum whose cluster has this member, or fails.
find_cluster_that_lists_member() {
  local client_urls healthy_urls standing
  client_urls=$(print_client_urls) || exit
  healthy_urls=$(list_healthy_urls "$client_urls" 2)
  for cluster_urls in $healthy_urls; do
    standing=$(print_standing) || exit
    if [ "$standing" = listed ]; then return 0; fi
  done
  return 1
}

follow_chosen_member() {
  local standing own_group
  await_recovered_cluster
  standing=$(print_standing)
  if [ "$standing" != listed ]; then
    join_anew
    return
  fi
  start_or_replace_data start_as_listed_member
  retry_until_answer read_data_groups
  own_group=$(select_lines "$data_groups" -Fw -e "$own_client_url")
  contains ",$own_group," ",$chosen_url," || join_anew
}

# Resumes a member that is not healthy, while a cluster with its token has a quorum.
return_to_cluster() {
  local standing
  standing=$(print_standing)
  if [ "$standing" = listed ]; then
    start_or_replace_data start_as_listed_member
  elif [ "$standing" = removed ] && may_replace_data; then
    join_anew
  else
    # The member's own side may regain its quorum, and can then say what it has.
    start_or_replace_data start_unless_running
    check_one_cluster
    start_as_listed_member
  fi
}

# Prints how the cluster at cluster_urls stands to the data on this host: listed, removed, or
# foreign if the data has another cluster id. Fails unless every read succeeds.
print_standing() {
  local id own_cluster_id cluster_id rows
  id=$(print_member_id) || return
  if [ -z "$id" ]; then
    echo listed # The first start has not written the id yet.
    return
  fi
  own_cluster_id=$(print_cluster_id_of_data) || return
  rows=$(list_member_rows_with_retries "$cluster_urls") || return
  cluster_id=$(print_cluster_id "$cluster_urls") || refuse "its cluster has stopped answering"
  if [ "$cluster_id" != "$own_cluster_id" ]; then
    echo foreign
  elif has_member_id "$rows" "$id"; then
    echo listed
  else
    echo removed
  fi
}

# Succeeds if the data of the cluster at cluster_urls may take the place of this member's data. A
# forced new cluster keeps its id and removes the other members, so a removal alone proves nothing.
may_replace_data() {
  local rows entries entry configured_count=0 listed_count=0
  rows=$(list_member_rows_with_retries "$cluster_urls") || exit
  if has_pending_recovery && contains "$rows" ", started, ${ALONE%% *}, "; then
    [ "${ALONE%% *}" = "$NAME" ] || return 0
  fi
  entries=$(list_urls "$MEMBERS") || exit
  for entry in $entries; do
    configured_count=$((configured_count + 1))
    if contains "$rows" ", started, ${entry%%=*}, "; then listed_count=$((listed_count + 1)); fi
  done
  [ "$((2 * listed_count))" -gt "$configured_count" ]
}

start_as_listed_member() {
  local role
  role=$(print_member_role)
  apply_configuration "$role"
  if [ "$role" != voter ]; then with_cluster_lock promote_to_voter; fi
}

start_unless_running() { is_etcd_running || start_as_before; }

# start_or_replace_data COMMAND...: runs a COMMAND that starts etcd, and joins anew if etcd then
# exits with an error about the data.
start_or_replace_data() {
  local log_mark start_exit_code
  log_mark=$(print_log_mark)
  try_step "$@"
  start_exit_code=$step_exit_code
  if [ "$start_exit_code" -eq 0 ]; then await_quorum_or_complaint "$log_mark"; fi
  read_fatal_complaint "$log_mark"
  [ -n "$fatal_complaint" ] || return "$start_exit_code"
  if ! await_cluster "$SETTLE_SEC" || ! may_replace_data; then
    refuse "$(print_unusable_data "$fatal_complaint"), and the other members have no quorum. Start them; $(print_recovery_advice "$(print_other_member)")"
  fi
  echo "$SUBJECT: $(print_unusable_data "$fatal_complaint")" >&2
  join_anew
}

# await_quorum_or_complaint LOG_MARK: also ends without either, which quorum.sh then explains.
await_quorum_or_complaint() {
  local deadline
  deadline=$(print_deadline "$SETTLE_SEC")
  until is_healthy "$own_client_url" 1 || is_past "$deadline"; do
    read_fatal_complaint "$1"
    [ -z "$fatal_complaint" ] || return 0
    sleep 0.3
  done
}

# read_fatal_complaint LOG_MARK: sets fatal_complaint to the error about the data with which etcd
# has exited, or to nothing.
read_fatal_complaint() {
  local lines
  lines=$(print_log_since "$1") || lines= # Without a log, the data stays.
  fatal_complaint=$(print_complaint "$lines")
  if [ -n "$fatal_complaint" ] && is_etcd_running; then fatal_complaint=; fi
}

# Refuses unless this member is in the running cluster by now.
check_one_cluster() {
  local standing sides
  await_cluster "$ANSWER_SEC" || refuse "its cluster has stopped answering" # Refuses two quorums.
  standing=$(print_standing)
  [ "$standing" != listed ] || return 0
  sides="$(print_split "$cluster_urls"); $NAME ($(print_contents_without_quorum))"
  refuse "$sides. Fix: $(print_choice_advice "$cluster_urls$NEWLINE$own_client_url")"
}

# A running etcd locks its database, and answers for it. From etcd 3.5 on, etcdutl reads the file.
print_contents_without_quorum() {
  local database="$STATE/data/member/snap/db"
  local program status revision
  program=$(print_program_folder)/etcdutl
  [ -x "$program" ] || program=${program%/*}/etcdctl
  status=$(run_etcdctl "$own_client_url" 1 endpoint status -w json) ||
    status=$(ETCDCTL_API=3 timeout 20 "$program" snapshot status "$database" -w json 2>&1) ||
    status=
  revision=${status:+$(print_json_number "$status" revision)}
  echo "cluster $(print_cluster_id_of_data), no quorum, revision ${revision:-unknown}"
}

holds_usable_data() {
  local complaint
  if is_etcd_running; then return 0; fi
  complaint=$(print_recent_complaint) || return 0 # The probe goes on to report the stopped member.
  [ -z "$complaint" ] || drifted "$(print_unusable_data "$complaint")"
}
