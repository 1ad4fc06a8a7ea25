# shellcheck source-path=components/etcd/scripts
# Waits until every member of an etcd cluster is healthy, which requires a quorum, and fails unless
# the verdict of health.sh is clean. After an upgrade, also waits until the cluster has switched to
# the new version. Then removes the members that are no longer configured, one at a time, while the
# remaining members stay healthy.
#
# This script runs after the members' scripts, so that its verdict cannot block the change of a
# member that mends the cluster.
#
# Variables:
#   NAME                        name of this host's member
#   PEERS                       one "NAME CLIENT_URL PEER_URL" line for each configured member
#   TOKEN                       the cluster's token
#   TIMEOUT                     timeout of each wait, in seconds
#   LOCKS_V2                    yes if named clients must be kept out of the v2 API, otherwise no
#   SUPERVISOR                  systemd or nohup
#   STARTED, REPAIRS, MACHINES  not read; these values change whenever a member's script runs, which
#                               makes Pulumi run this script again
#   ROSTER                      not read; the roster's digest, which the Pulumi state keeps as proof
#                               that the cluster had a quorum
#   OWNER                       project/stack; may be empty
#   CHOSEN, LAB_RECOVER         as in advice.sh
#   RECOVER                     as in advice.sh
#   SLOWNESS                    as in common.sh
. ../../host/library/prelude.sh
. ./health.sh
. ./cause.sh
. ./restoring.sh
. ./v2Lock.sh

SUBJECT=etcd

check() { check_no_restore; }

up() {
  cluster_urls=$(print_client_urls) # The client URLs in PEERS, separated by commas.
  read_etcdctl_api                  # Finds out once how this etcdctl selects the v3 API.
  await_all_healthy
  check_access "${cluster_urls%%,*}"
  clear_space_alarm
  check_verdict # One cluster, the same data on every member, and no alarm.
  store_token_or_await_version
  remove_unconfigured_members
  if [ "${LOCKS_V2-}" = yes ]; then lock_v2 "${cluster_urls%%,*}"; fi
  echo "$PEERS"
}

holds() {
  local verdict
  as_root
  read_etcdctl_api
  verdict=$(print_verdict) || exit
  read_first_line "$verdict" 'problem [^ ]*'
  [ -z "$first_line" ] || drifted "$first_line"
  read_first_line "$verdict" unknown
  if [ -n "$first_line" ]; then
    if are_all_members_running; then holds_access_and_disks; fi
    refuse "cannot tell whether the cluster is healthy: $first_line"
  fi
  holds_v2_lock
}

down() { :; }

# Prints "confirmed" if the only member in PEERS has a quorum, or else the member with the reason.
confirm() {
  local unhealthy_member
  as_root
  cluster_urls=$(print_client_urls) || exit
  is_healthy "$cluster_urls" 3 || unhealthy_member=$(list_unhealthy_members) || exit
  echo "${unhealthy_member:-confirmed}"
}

holds_v2_lock() {
  [ "${LOCKS_V2-}" = yes ] || return 0
  cluster_urls=$(print_client_urls)
  is_v2_locked "${cluster_urls%%,*}" || drifted "the v2 API is open to every client"
}

# Looks for the reason why running members give no verdict. Members whose disks stall together can
# keep their leader, and then no member's own probe reports drift.
holds_access_and_disks() {
  local earlier_syncs slow_disks
  cluster_urls=$(print_client_urls)
  earlier_syncs=$(list_sync_totals)
  check_access "${cluster_urls%%,*}" # This request also makes every member sync its log.
  slow_disks=$(list_slow_disks "$earlier_syncs")
  [ -z "$slow_disks" ] || drifted "$(print_slow_disks "$slow_disks")"
}

# read_first_line VERDICT START: sets first_line to the text of the first line with this START.
read_first_line() {
  first_line=$(echo "$1" | sed -n "s/^$2 //p") || exit
  first_line=${first_line%%"$NEWLINE"*}
}

# An election can interrupt the verdict, so an incomplete verdict is repeated.
check_verdict() {
  local deadline verdict
  deadline=$(print_wait_deadline)
  while :; do
    verdict=$(print_verdict)
    if matches "$verdict" '^problem '; then
      echo "$verdict" | sed -n 's/^problem [^ ]* /etcd: /p; s/^fix /Fix: /p' >&2
      exit 1
    fi
    read_first_line "$verdict" unknown
    [ -n "$first_line" ] || return 0
    if is_past "$deadline"; then refuse "cannot tell whether the cluster is healthy: $first_line"; fi
    sleep 1
  done
}

# An election may take two election timeouts, and may need a second attempt.
print_wait_deadline() { print_deadline "$((${TIMEOUT:?} + 4 * EXTRA_SEC))"; }

await_all_healthy() {
  local deadline
  deadline=$(print_wait_deadline)
  until is_every_member_healthy; do
    if is_past "$deadline"; then
      check_health_with_reasons
      return
    fi
    sleep 0.3
  done
}

# etcd's health check commits a proposal, so a member that passes the check has a quorum.
is_every_member_healthy() {
  local urls healthy_urls url
  urls=$(list_urls "$cluster_urls") || return 1
  healthy_urls=$(list_healthy_urls "$cluster_urls" 3)
  for url in $urls; do
    has_line "$healthy_urls" "$url" || return 1
  done
}

# Asks every member once more. Exits with the reasons and a fix unless all are healthy by now.
check_health_with_reasons() {
  local unhealthy_members
  unhealthy_members=$(list_unhealthy_members) || exit
  [ -n "$unhealthy_members" ] || return 0
  check_access "${cluster_urls%%,*}" # Without TLS, authentication fails the health check too.
  unhealthy_members=$(echo "$unhealthy_members" | paste -sd , - | sed 's/,/, /g')
  echo "etcd: no quorum after $TIMEOUT s from $unhealthy_members" >&2
  explain_no_quorum >&2 # Sets logged_cause to the line of etcd's log that explains the failure.
  if is_data_loss_possible; then echo "etcd: $(print_recovery_advice "$NAME")" >&2; fi
  exit 1
}

# Prints each unhealthy member with its URL and the reason.
list_unhealthy_members() {
  local output healthy_urls name url
  output=$(run_etcdctl "$cluster_urls" 3 endpoint health) || :
  healthy_urls=$(list_quorate_urls "$output") || return
  echo "$PEERS" | while read -r name url _; do
    has_line "$healthy_urls" "$url" || echo "$name ($url: $(print_health_problem "$url" "$output"))"
  done
}

# print_health_problem URL OUTPUT: OUTPUT is that of `etcdctl endpoint health`.
print_health_problem() {
  local etcdctl problem
  etcdctl=$(print_etcdctl_path) || return
  problem=$(print_tls_problem "$etcdctl" "$1") || problem=
  [ -n "$problem" ] || problem=$(echo "$2" | sed -n "s|^$1 is unhealthy: *||p")
  echo "${problem:-$(print_etcdctl_reason "$2")}"
}

# Succeeds if the missing quorum might be due to hosts that lost their data. Recovering from one
# member can lose writes, so that advice is withheld if the log or the ports show that the peers are
# running, or if any member has a quorum.
is_data_loss_possible() {
  local healthy_urls
  [ -z "$logged_cause" ] || contains "$logged_cause" "$FAILED_DIALS" || return 1
  if are_all_members_running; then return 1; fi
  healthy_urls=$(list_healthy_urls "$cluster_urls" 3)
  [ -z "$healthy_urls" ]
}

# Clears a NOSPACE alarm, which stays active even after a compaction or with a larger quota. If a
# step fails here, the verdict reports the alarm.
clear_space_alarm() {
  local alarms use
  alarms=$(list_alarms "$cluster_urls") || return 0
  [ "$alarms" = NOSPACE ] || return 0 # etcdctl would end the alarm CORRUPT too.
  use=$(print_fullest_database "$cluster_urls") || return 0
  is_database_full "$use" || run_etcdctl "$cluster_urls" 5 alarm disarm >/dev/null || :
}

# A cluster without its token is new, and so has not been upgraded.
store_token_or_await_version() {
  local stored_token
  if ! stored_token=$(print_key "$cluster_urls" "$TOKEN_KEY"); then
    # It is unknown whether the cluster is new, and neither step does any harm.
    store_token
    await_cluster_version
  elif [ "$stored_token" = "${TOKEN:?}" ]; then
    await_cluster_version
  else
    store_token
  fi
}

# The members' scripts recognize their cluster by this key.
store_token() {
  local output
  output=$(run_etcdctl "$cluster_urls" 5 put "$TOKEN_KEY" "${TOKEN:?}") ||
    refuse "the cluster does not store the key $TOKEN_KEY: $(print_etcdctl_reason "$output")"
}

# Waits until the cluster version matches the members' version. The leader raises the cluster
# version a few seconds after the last member is upgraded.
await_cluster_version() {
  local deadline versions lagging_version member_versions
  deadline=$(print_deadline "$TIMEOUT")
  while :; do
    versions=$(list_versions)
    lagging_version=$(print_lagging_version "$versions")
    [ -n "$lagging_version" ] || return 0
    if is_past "$deadline"; then
      member_versions=$(echo "$versions" | cut -d ' ' -f 1 | paste -sd ' ' -)
      echo "etcd: its cluster is still $lagging_version $TIMEOUT s after the upgrade of its members ($member_versions)" >&2
      return 1
    fi
    sleep 0.3
  done
}

# Prints "MEMBER_VERSION CLUSTER_VERSION" for each member that responds.
list_versions() {
  local url
  echo "$PEERS" | while read -r _ url _; do
    print_versions "$url" || exit
  done
}

# print_lagging_version VERSIONS: prints the cluster version if it is still below the lowest minor
# version that any member runs.
print_lagging_version() {
  echo "$1" | awk -F '[. ]' '
    !lowest || $2 < lowest { lowest = $2 }
    { cluster = $5 }
    END { if (cluster < lowest) print "3." cluster }'
}

remove_unconfigured_members() {
  local rows row
  rows=$(list_unconfigured_members)
  [ -n "$rows" ] || return 0
  # After a member's address has changed, etcd still lists the member under the old address. Update
  # the addresses first, or that member would be removed as no longer configured.
  update_peer_urls
  rows=$(list_unconfigured_members)
  [ -n "$rows" ] || return 0
  echo "$rows" | while read -r row; do
    remove_member_with_retries "$row"
    await_all_healthy
  done
}

# Prints the rows of `etcdctl member list` whose peer URL is not in PEERS.
list_unconfigured_members() {
  local rows peer_urls
  rows=$(list_member_rows_with_retries "$cluster_urls") || return
  peer_urls=$(echo "$PEERS" | awk '{ printf " %s ", $3 }') || return
  echo "$rows" | awk -F ', ' -v configured="$peer_urls" '
    { peer_url = $4 }
    index(configured, " " peer_url " ") == 0'
}

update_peer_urls() {
  local client_url peer_url
  echo "$PEERS" | while read -r _ client_url peer_url; do
    update_peer_url "$client_url" "$peer_url" || exit
  done
}

# remove_member_with_retries ROW: etcd refuses a removal while any member has been connected to the
# others for less than 5 seconds.
remove_member_with_retries() {
  local deadline name peer_url
  deadline=$(print_deadline "$TIMEOUT")
  until remove_member "$cluster_urls" "$1"; do
    if is_past "$deadline"; then
      name=$(print_row_name "$1")
      peer_url=$(print_row_peer_url "$1")
      echo "etcd: the member $name ($peer_url) could not be removed within $TIMEOUT s: $removal_error" >&2
      return 1
    fi
    sleep 1
  done
}
