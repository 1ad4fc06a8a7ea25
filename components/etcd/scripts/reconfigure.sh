# shellcheck source-path=components/etcd/scripts
# Runs the etcd member NAME with its data and the configured settings. In a running cluster, the
# members restart one at a time. resume.sh includes this file.
. ./upgrade.sh

# apply_configuration ROLE: ROLE is voter, learner or empty, as print_member_role prints it.
apply_configuration() {
  if is_running_as_configured; then
    if [ "$SUPERVISOR" = systemd ]; then update_unit_without_restart; fi
    return
  fi
  check_address_change
  if [ "$1" = voter ] && is_etcd_running && has_other_voters; then
    with_cluster_lock restart_in_running_cluster
  else
    start_etcd
  fi
}

# Refuses if the member's address has changed and starting at the new address would not work.
# Members keep dialling each other at the addresses stored in their data until quorum.sh updates
# them, so at least one other member must still respond at its old address. The new address also
# must not be registered to another member: etcd verifies a message's recipient only on streams, so
# messages meant for the other member would corrupt this member's data.
check_address_change() {
  local last_peer_url entries other_entries
  last_peer_url=$(print_last_peer_url) || exit
  if [ -z "$last_peer_url" ] || [ "$last_peer_url" = "$own_peer_url" ]; then return 0; fi
  entries=$(list_entries_known_to_peers) || exit
  if [ -z "$entries" ] && [ "$MEMBERS" != "$NAME=$own_peer_url" ]; then
    refuse "this host's address has changed, and no other member answers at its last known address; start them, or change the address of one host at a time"
  fi
  other_entries=$(select_lines "$entries" -Fv -e "\"name\":\"$NAME\"") || exit
  if contains "$other_entries" "\"$own_peer_url\""; then
    refuse "this host's address is still registered to another member; give the host an address that no member has had"
  fi
}

# Prints the peer URL that the member was last started with.
print_last_peer_url() {
  local last_command
  last_command=$(print_last_command) || return
  echo "$last_command" | sed -n 's/.* --listen-peer-urls \([^ ]*\) .*/\1/p'
}

# Prints the member lists of the other members that respond, with one line of JSON per entry.
list_entries_known_to_peers() {
  local peer_urls url response
  peer_urls=$(echo "${PEERS:?}" | awk -v name="$NAME" '$1 != name { print $3 }') || return
  for url in $peer_urls; do
    # Force HTTP/1.1, because with TLS etcd treats an HTTP/2 request on the peer port as gRPC.
    response=$(run_curl 3 --http1.1 "$url/members" 2>/dev/null) || continue
    response=$(echo "$response" | tr '{' '\n') || return
    select_lines "$response" -e '"id"' || return
  done
}

# Succeeds if the cluster has a quorum that a restart of this member could break, and sets
# cluster_urls. A "no" skips the cluster lock, so one failed request is not enough for a "no".
has_other_voters() {
  local rows voter_count
  find_cluster 2 || find_cluster 2 || find_cluster_of_own_member || return 1
  rows=$(list_member_rows "$cluster_urls") || return 0
  voter_count=$(count_voters "$rows") || exit
  [ "$voter_count" -gt 1 ]
}

# Sets cluster_urls from this member's own list. A member with a quorum has a cluster, even if that
# cluster's token is unreadable or was overwritten.
find_cluster_of_own_member() {
  local rows
  is_healthy "$own_client_url" 2 || return 1
  rows=$(list_member_rows_with_retries "$own_client_url") || exit
  cluster_urls=$(print_urls_in_rows "$rows") || exit
}

restart_in_running_cluster() {
  await_safe_restart
  start_etcd
  await_health
  update_peer_url "$own_client_url" "$own_peer_url"
}

# Waits until enough other members are healthy to keep the quorum without this member. A two-member
# cluster always loses its quorum during a restart, so there the other member only has to be
# healthy. Before an upgrade, all other members must be healthy.
await_safe_restart() {
  local voter_count other_count needed_count reason deadline healthy_count
  retry_until_answer read_member_rows
  voter_count=$(count_voters "$member_rows")
  other_count=$((voter_count - 1))
  needed_count=$((voter_count / 2 + 1))
  reason="a restart would lose the quorum"
  if [ "$is_upgrade" = yes ]; then
    needed_count=$other_count
    reason="an upgrade needs all members"
  fi
  if [ "$needed_count" -gt "$other_count" ]; then needed_count=$other_count; fi
  deadline=$(print_deadline "$HEALTH_SEC")
  while :; do
    healthy_count=$(count_healthy_others) || healthy_count=0
    [ "$healthy_count" -lt "$needed_count" ] || return 0
    if is_past "$deadline"; then
      refuse "this member was not restarted: only $healthy_count of the other $other_count members are healthy, and $reason"
    fi
    renew_cluster_lock
    sleep 1
  done
}

count_healthy_others() {
  local id rows other_rows other_urls healthy_urls
  id=$(print_member_id) || return
  rows=$(list_member_rows "$cluster_urls") || return
  other_rows=$(select_lines "$rows" -v -e "^$id, ") || return
  other_urls=$(print_urls_in_rows "$other_rows") || return
  healthy_urls=$(list_healthy_urls "$other_urls" 2)
  select_lines "$healthy_urls" -c .
}
