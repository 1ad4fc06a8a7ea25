# shellcheck source-path=components/etcd/scripts
# Explains why the etcd member NAME has no quorum, from its log and from the members' metrics.
#
# Variable:
#   PEERS  as in cluster.sh
. ./advice.sh
. ./log.sh

# Pattern of log lines that explain a missing quorum. The texts come from Go's libraries, so they
# are the same in all etcd versions.
CAUSES='x509: |cluster ID mismatch'
FAILED_DIALS='dial tcp '
# Pattern of the log lines that etcd writes when a peer rejects its certificate. The peer does not
# say why, so these lines are used only if no line matches the more specific pattern CAUSES.
REJECTIONS='remote error: tls: '
# etcd logs a connection problem with a peer every 5 seconds, so watch the log slightly longer.
WATCH_SEC=7

# Prints why the member has no quorum and how to fix that, or the end of the member's log if no log
# line explains it. Sets logged_cause to the explaining line (empty if there is none), or to
# "unknown" if the log cannot be read.
explain_no_quorum() {
  local earlier_syncs slow_disks
  earlier_syncs=$(list_sync_totals)
  # An idle member syncs nothing, so its metrics would hide a slow disk. Listing the alarms goes
  # through the Raft log, which makes every member sync, even if the request times out.
  list_alarms "$(print_client_urls)" >/dev/null || :
  if ! logged_cause=$(print_logged_cause); then
    logged_cause=unknown
    echo "The log of $NAME cannot be read, so the cause is unknown."
    return
  fi
  if [ -n "$logged_cause" ]; then
    echo "Cause, from the log of $NAME: $logged_cause"
    echo "Fix: $(print_fix "$logged_cause")"
    return
  fi
  slow_disks=$(list_slow_disks "$earlier_syncs") || slow_disks=
  if [ -n "$slow_disks" ]; then
    logged_cause="slow disks"
    echo "Cause: $(print_slow_disks "$slow_disks")."
    echo "Fix: $(print_slow_disk_advice "$(print_longest_sync "$slow_disks")")"
  else
    echo "$NAME's last lines:"
    print_last_log_lines
  fi
}

# Prints the newest log line that explains the missing quorum, or nothing if no line does. Fails if
# the log cannot be read. A member that waits for its disk also drops connections, so a failed dial
# counts only if a peer port is closed.
print_logged_cause() {
  local causes="$CAUSES"
  local new_lines pattern matching_lines newest_line
  new_lines=$(watch_log) || return
  are_peer_ports_open || causes="$causes|$FAILED_DIALS"
  for pattern in "$causes" "$REJECTIONS"; do
    matching_lines=$(select_lines "$new_lines" -E -e "$pattern") || return
    [ -n "$matching_lines" ] || continue
    newest_line=$(echo "$matching_lines" | tail -n 1) || return
    newest_line=$(print_printable "$newest_line") || return
    printf '%.600s\n' "$newest_line"
    return
  done
}

# Prints what the member logs during the next WATCH_SEC seconds. Older lines are ignored, because
# they may describe a problem that is over, such as a peer's restart.
watch_log() {
  local mark
  mark=$(print_log_mark) || return
  sleep "$WATCH_SEC" || return
  print_log_since "$mark"
}

are_peer_ports_open() {
  local peer_url
  echo "${PEERS:?}" | while read -r _ _ peer_url; do
    is_listening "$peer_url" || exit
  done
}

# Succeeds if every member accepts connections on one of its ports. A member without data does not
# start.
are_all_members_running() {
  local client_url peer_url
  echo "${PEERS:?}" | while read -r _ client_url peer_url; do
    is_listening "$client_url,$peer_url" || exit
  done
}

# Prints "NAME SEC COUNT" with the total time and number of each member's syncs. A member serves its
# metrics only once it has had a quorum.
list_sync_totals() {
  local name url
  echo "${PEERS:?}" | while read -r name url _; do
    run_curl 2 -f "$url/metrics" 2>/dev/null | awk -v name="$name" '
      $1 == "etcd_disk_wal_fsync_duration_seconds_sum" { sec = $2 }
      $1 == "etcd_disk_wal_fsync_duration_seconds_count" { print name, sec, $2 }'
  done
}

# list_slow_disks EARLIER_TOTALS: prints "NAME SEC" for each member whose syncs now take more than a
# second, which is also when etcd warns in its log.
list_slow_disks() {
  local totals recent_log
  totals=$(list_sync_totals)
  echo "$1$NEWLINE$totals" | awk '
    ($1 in count) && $3 > count[$1] {
      mean = ($2 - sec[$1]) / ($3 - count[$1])
      if (mean > 1) printf "%s %.0f\n", $1, mean
    }
    { sec[$1] = $2; count[$1] = $3 }'
  recent_log=$(print_recent_log) || return
  echo "$recent_log" |
    sed -En "s/.*(sync duration of |slow fdatasync\",\"took\":\")([0-9]+)[.0-9]*s.*/$NAME \\2/p"
}

# print_slow_disks DISKS: DISKS is a result of list_slow_disks.
print_slow_disks() {
  local names longest_sec
  names=$(echo "$1" | awk '!seen[$1]++ { printf "%s%s", (count++ ? ", " : ""), $1 }') || return
  longest_sec=$(print_longest_sync "$1") || return
  echo "the disk of $names needs $longest_sec s for a sync, so writes and elections time out"
}

# print_longest_sync DISKS: prints seconds.
print_longest_sync() { echo "$1" | awk '$2 > longest { longest = $2 } END { print longest }'; }

# print_fix LINE: prints the fix for the problem that an etcd log line reports.
print_fix() {
  case $1 in
  *"rejected connection"*"certificate is valid for "*) print_source_address_fix "$1" ;;
  *"certificate is valid for "*)
    echo "another member answers at a member's address. Correct the members' addresses, then run up again."
    ;;
  *"not yet valid"*" is after "*)
    echo "a certificate has expired. If date -u on $NAME is right, set rotation to a new value and run up again."
    ;;
  *"not yet valid"*)
    echo "compare date -u on $NAME and on the machine that runs Pulumi, and correct the wrong clock (Linux: timedatectl set-ntp true)." \
      "Then run up again, which replaces certificates that are not valid yet."
    ;;
  *"dial tcp "*) print_unreachable_fix "$1" ;;
  *"cluster ID mismatch"*)
    echo "an etcd of another cluster uses a member's address. Stop that etcd, then run up again."
    ;;
  *"x509: "*)
    echo "the members do not trust each other's certificates. Set rotation to a new value, then run up again."
    ;;
  *)
    echo "a peer rejects the certificate of $NAME. Compare date -u on all hosts, correct the wrong clock, then run up again."
    ;;
  esac
}

# print_source_address_fix LINE: prints the routes that make a peer connect from the right source
# address. etcd accepts a peer only from an address that is listed in the peer's certificate.
print_source_address_fix() {
  local certified actual sender destinations destination
  certified=$(echo "$1" | sed 's/.*certificate is valid for \([0-9.]*\).*/\1/') || return
  actual=$(echo "$1" | sed 's/.*certificate is valid for [0-9., ]*not \([0-9.]*\).*/\1/') || return
  sender=$(print_member_at "$certified") || return
  destinations=$(list_peer_addresses) || return
  echo "$sender connects from $actual, but etcd accepts only its address $certified. Run this on $sender," \
    "and add the routes to its network configuration so that they survive a reboot:"
  for destination in $destinations; do
    [ "$destination" != "$certified" ] || continue
    echo "  ip route replace \$(ip -o route get $destination | sed 's/ src .*//') src $certified"
  done
}

# print_unreachable_fix LINE: prints the fix for a log line that reports a failed connection to a
# peer.
print_unreachable_fix() {
  local socket peer_name what_to_start
  socket=$(echo "$1" | sed 's/.*dial tcp \([0-9.:]*[0-9]\).*/\1/') || return
  peer_name=$(print_member_at "${socket%:*}") || return
  case $1 in
  *"connection refused"*) what_to_start="etcd on $peer_name" ;;
  *) what_to_start="the host of $peer_name" ;;
  esac
  echo "start $what_to_start, or open its TCP port ${socket#*:} for the other members."
}

# print_member_at ADDRESS: prints the name of the member that has ADDRESS, or ADDRESS itself if no
# member matches.
print_member_at() {
  echo "${PEERS:?}" | awk -v address="$1" '
    index($3, "//" address ":") { name = $1 }
    END { print name ? name : address }'
}

list_peer_addresses() {
  local addresses
  addresses=$(echo "${PEERS:?}" | sed 's|.*//||; s|:.*||') || return
  echo "$addresses" | sort -u
}
