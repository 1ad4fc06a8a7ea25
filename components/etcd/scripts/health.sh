# shellcheck source-path=components/etcd/scripts
# The verdict on an etcd cluster: whether its members form one cluster, hold the same data, and can
# write. quorum.sh and the labs act on this verdict, and storage.sh adds what only a member's own
# host can tell. The verdict changes nothing, and has these lines, or none for a healthy cluster:
#   problem ID TEXT  a fault
#   fix TEXT         how to mend the fault in the line before
#   group NAME, ...  if the members differ: members with the same data, the largest group first
#   alarm NAME       an active alarm
#   warning ID TEXT  a fault that may come soon
#   silent NAME      a member that does not answer with a quorum; a line `unknown` says so too
#   unknown TEXT     why the verdict is incomplete
. ./sides.sh

# A write has at most 1.5 MiB, and etcd raises its alarm if the write would not fit.
LARGEST_WRITE=1572864
# A database with more than this percentage of its quota counts as full.
FULL_PERCENT=90

# Prints the verdict on the members in PEERS.
print_verdict() {
  local client_urls healthy_urls sides
  client_urls=$(print_client_urls) || return
  healthy_urls=$(print_healthy_urls "$client_urls" 2) || return
  sides=$(list_sides "$healthy_urls") || return
  if has_several_lines "$sides"; then
    echo "problem etcd-split $(print_split "$sides")"
    judge_groups "$sides"
    return
  fi
  if [ -n "$sides" ]; then
    judge_data "$sides" || return
    judge_alarms "$sides" || return
  fi
  judge_silent_members "$sides"
}

# judge_data URLS
judge_data() {
  local groups
  if ! groups=$(list_data_groups "$1" 2>&1); then
    echo "unknown $(print_printable "$groups")"
  elif has_several_lines "$groups"; then
    echo "problem etcd-restore $(print_difference "$groups")"
    judge_groups "$groups"
  fi
}

# judge_groups GROUPS: each line of GROUPS has the URLS of members with the same data, and the
# largest group comes first.
judge_groups() {
  local urls first_count member_count
  first_count=$(list_urls "${1%%"$NEWLINE"*}" | wc -l) || return
  member_count=$(echo "$PEERS" | wc -l) || return
  if [ "$((2 * first_count))" -gt "$member_count" ]; then
    echo "fix $(print_majority_advice "$1")"
  else
    echo "fix $(print_choice_advice "$1")"
  fi
  for urls in $1; do echo "group $(print_member_names "$urls")"; done
}

# judge_alarms URLS
judge_alarms() {
  local alarms
  if ! alarms=$(list_alarms "$1"); then
    echo "unknown the cluster does not list its alarms"
    return
  fi
  [ -z "$alarms" ] || echo "$alarms" | sed 's/^/alarm /'
  if has_line "$alarms" CORRUPT; then
    echo "problem etcd-restore alarm CORRUPT: etcd has found members with different data, and the v3 API refuses writes"
    echo "fix once up names no member that differs, end the alarm$(print_disarm_advice "$1")"
  fi
  judge_database "$1" "$alarms"
}

# judge_database URLS ALARMS
judge_database() {
  local use text
  use=$(print_fullest_database "$1") || use=
  [ -n "$use" ] || echo "unknown the members do not report the size of their databases"
  use=${use:-0 0}
  text="the database has $((${use% *} / 1000000)) MB of its quota of $((${use#* } / 1000000)) MB"
  if has_line "$2" NOSPACE; then
    echo "problem etcd-compact alarm NOSPACE: $text, and the v3 API refuses writes"
    echo "fix $(print_quota_advice "$(print_larger_quota "$use")")"
  elif is_database_full "$use"; then
    echo "warning etcd-compact $text"
  fi
}

# print_fullest_database URLS: prints "SIZE QUOTA" in bytes, of the member that has the least room.
# The QUOTA of a database without a limit is not positive.
print_fullest_database() {
  local urls url metrics all_metrics=''
  urls=$(list_urls "$1") || return
  for url in $urls; do
    metrics=$(run_curl "$((3 + EXTRA_SEC))" -f "$url/metrics" 2>/dev/null) || return
    all_metrics=$all_metrics$metrics$NEWLINE
  done
  echo "$all_metrics" | awk '
    $1 == "etcd_mvcc_db_total_size_in_bytes" { size[++size_count] = $2 }
    $1 == "etcd_server_quota_backend_bytes" { quota[++quota_count] = $2 }
    END {
      fullest = 1
      for (i = 2; i <= size_count; i++)
        if (quota[i] - size[i] < quota[fullest] - size[fullest]) fullest = i
      printf "%.0f %.0f\n", size[fullest], quota[fullest]
    }'
}

# is_database_full USE: USE is a result of print_fullest_database.
is_database_full() {
  local size="${1% *}" quota="${1#* }"
  [ "$quota" -gt 0 ] || return 1
  [ "$((100 * size))" -gt "$((FULL_PERCENT * quota))" ] ||
    [ "$((size + LARGEST_WRITE))" -gt "$quota" ]
}

# print_larger_quota USE: prints a quota in bytes with which the database is far from full.
print_larger_quota() {
  local size="${1% *}" quota="${1#* }"
  while [ "$quota" -lt "$size" ] || [ "$quota" -lt "$((4 * LARGEST_WRITE))" ]; do
    quota=$((quota > 0 ? 2 * quota : 1048576))
  done
  echo "$((2 * quota))"
}

# judge_silent_members URLS: URLS are the members that have answered with a quorum.
judge_silent_members() {
  local name url
  echo "$PEERS" | while read -r name url _; do
    contains ",$1," ",$url," && continue
    echo "silent $name"
    echo "unknown $name does not answer with a quorum"
  done
}
