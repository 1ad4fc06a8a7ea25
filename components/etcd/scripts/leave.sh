# shellcheck source-path=components/etcd/scripts
# Removes the etcd member NAME from its cluster, so that the member no longer counts towards the
# quorum.
. ./membership.sh

# How long a failed new member tries to leave, in seconds. An undo has 30 s after a timeout.
LEAVE_SEC=10

# Does nothing if the cluster has no quorum or no other voting member. Any step may fail, because in
# a destroy all members leave at once. If the cluster goes on, quorum.sh has removed the member
# before.
try_to_leave_cluster() {
  local rows voter_count urls own_row
  if [ -z "${CLIENT_PORT:-}" ] || ! has_data; then return 0; fi
  is_healthy "$own_client_url" 1 || return 0
  rows=$(list_member_rows "$own_client_url") || return 0
  voter_count=$(count_voters "$rows") || return 0
  [ "$voter_count" -gt 1 ] || return 0
  urls=$(print_urls_in_rows "$rows") || return 0
  own_row=$(print_own_row "$rows") || return 0
  remove_member "$urls" "$own_row" || :
}

# Takes the member of a failed first up out of its cluster. The cluster goes on, unlike in a
# destroy, and may need this member's vote. So the script exits, and the member stays, unless the
# cluster has removed the member or has never had a quorum.
leave_cluster_or_refuse() {
  local rows own_row deadline
  has_data || return 0
  if ! find_cluster 2; then
    has_joined_running_cluster || return 0
    refuse_to_leave "it cannot leave while its cluster does not answer"
  fi
  rows=$(list_member_rows "$cluster_urls") || refuse_to_leave "its cluster does not list the members"
  own_row=$(select_lines "$rows" -F -e ", $own_peer_url, ") || exit
  [ -n "$own_row" ] || return 0
  [ "$own_row" != "$rows" ] || return 0 # The only member has no cluster to leave.
  # etcd refuses a removal while a member has been connected for less than 5 s.
  deadline=$(print_deadline "$LEAVE_SEC") || exit
  until remove_member "$cluster_urls" "$own_row"; do
    if is_past "$deadline"; then
      refuse_to_leave "it could not leave its cluster ($removal_error)"
    fi
    sleep 1
  done
}

has_joined_running_cluster() {
  local bootstrap_flags
  bootstrap_flags=$(print_file_if_present "$STATE/bootstrap") || exit
  contains "$bootstrap_flags" "--initial-cluster-state existing"
}

# refuse_to_leave REASON
refuse_to_leave() {
  refuse "$1; so that its cluster keeps the quorum, it stays on this host; run up again"
}
