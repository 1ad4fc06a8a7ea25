# shellcheck shell=sh
# Reads the log of the etcd member NAME to explain why the member has no quorum.
#
# Variables:
#   PEERS        as in cluster.sh
#   LAB_RECOVER  the command that repairs the lab; empty in other programs
# shellcheck source=components/etcd-cluster/common.sh
. ./common.sh

# Pattern of log lines that explain a missing quorum. The texts come from Go's libraries, so they
# are the same in all etcd versions.
CAUSES='x509: |dial tcp |cluster ID mismatch'
# Pattern of the log lines that etcd writes when a peer rejects its certificate. The peer does not
# say why, so these lines are used only if no line matches the more specific pattern CAUSES.
REJECTIONS='remote error: tls: '
# etcd logs a connection problem with a peer every 5 seconds, so watch the log slightly longer.
WATCH_SEC=7

# Prints why the member has no quorum and how to fix that, or the end of the member's log if no log
# line explains it. Sets logged_cause to the explaining line (empty if there is none), or to
# "unknown" if the log cannot be read.
explain_no_quorum() {
  if ! logged_cause=$(print_logged_cause); then
    logged_cause=unknown
    echo "The log of $NAME cannot be read, so the cause is unknown."
  elif [ -z "$logged_cause" ]; then
    echo "$NAME's last lines:"
    print_last_log_lines
  else
    echo "Cause, from the log of $NAME: $logged_cause"
    echo "Fix: $(print_fix "$logged_cause")"
  fi
}

# Prints the newest log line that explains the missing quorum, or nothing if no line does. Fails if
# the log cannot be read.
print_logged_cause() {
  local new_lines pattern matching_lines newest_line
  new_lines=$(watch_log) || return
  for pattern in "$CAUSES" "$REJECTIONS"; do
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
  local start_time old_bytes
  if [ "${SUPERVISOR:?}" = systemd ]; then
    start_time=$(date +%s) || return
    sleep "$WATCH_SEC" || return
    journalctl -u "$UNIT" --since "@$start_time" -o cat --no-pager 2>/dev/null
  else
    old_bytes=$(wc -c <"$LOG") || return
    sleep "$WATCH_SEC" || return
    tail -c "+$((old_bytes + 1))" "$LOG"
  fi
}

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

# print_recovery_advice MEMBER: prints how to recover the cluster from MEMBER after the quorum is
# permanently lost.
print_recovery_advice() {
  local action="give EtcdCluster continueFrom: \"$1\""
  if [ -n "${LAB_RECOVER-}" ]; then action="$LAB_RECOVER --from $1"; fi
  echo "if hosts have lost their data for good, continue from one that has it: $action"
}
