# shellcheck shell=sh
# Reads the log of the etcd member NAME to explain why the member has no quorum. Include this file
# after common.sh and cluster.sh; it uses the variable PEERS of cluster.sh.

# Pattern of log lines that explain a missing quorum. The texts come from Go's libraries, so they
# are the same in all etcd versions.
CAUSES='x509: |dial tcp |cluster ID mismatch'
# Pattern of the log lines that etcd writes when a peer rejects its certificate. The peer does not
# say why, so these lines are used only if no line matches the more specific pattern CAUSES.
REJECTIONS='remote error: tls: '
# etcd logs a connection problem with a peer every 5 seconds, so watch the log slightly longer.
WATCH_SEC=7

# Prints what the member logs during the next WATCH_SEC seconds. Older lines are ignored, because
# they may describe a problem that is over, such as a peer's restart.
watch_log() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    watched_since=$(date +%s)
    sleep "$WATCH_SEC"
    journalctl -u "$UNIT" --since "@$watched_since" -o cat --no-pager 2>/dev/null
  else
    old_bytes=$(wc -c <"$LOG") || return
    sleep "$WATCH_SEC"
    tail -c "+$((old_bytes + 1))" "$LOG"
  fi
}

# Prints the newest log line that explains the missing quorum, or nothing if no line does. Fails if
# the log cannot be read.
logged_cause() {
  recent_log=$(watch_log) || return
  for cause_pattern in "$CAUSES" "$REJECTIONS"; do
    if printf '%s\n' "$recent_log" | grep -E "$cause_pattern" | tail -n 1 | printable | cut -c 1-600 | grep .; then return; fi
  done
}

# member_at ADDRESS: prints the name of the member that has ADDRESS, or ADDRESS itself if no member
# matches.
member_at() { printf '%s\n' "${PEERS:?}" | awk -v address="$1" 'index($3, "//" address ":") { name = $1 } END { print name ? name : address }'; }

peer_addresses() { printf '%s\n' "${PEERS:?}" | sed 's|.*//||; s|:.*||' | sort -u; }

# source_address_fix LINE: prints the routes that make a peer connect from the right source address.
# etcd accepts a peer only from an address that is listed in the peer's certificate.
source_address_fix() {
  certified=$(echo "$1" | sed 's/.*certificate is valid for \([0-9.]*\).*/\1/')
  actual=$(echo "$1" | sed 's/.*certificate is valid for [0-9., ]*not \([0-9.]*\).*/\1/')
  sender=$(member_at "$certified")
  echo "$sender connects from $actual, but etcd accepts only its address $certified. Run this on $sender," \
    "and add the routes to its network configuration so that they survive a reboot:"
  for destination in $(peer_addresses | grep -Fxv "$certified"); do
    echo "  ip route replace \$(ip -o route get $destination | sed 's/ src .*//') src $certified"
  done
}

# unreachable_fix LINE: prints the fix for a log line that reports a failed connection to a peer.
unreachable_fix() {
  socket=$(echo "$1" | sed 's/.*dial tcp \([0-9.:]*[0-9]\).*/\1/')
  peer_name=$(member_at "${socket%:*}")
  case $1 in
  *"connection refused"*) what_to_start="etcd on $peer_name" ;;
  *) what_to_start="the host of $peer_name" ;;
  esac
  echo "start $what_to_start, or open its TCP port ${socket#*:} for the other members."
}

# fix_for LINE: prints the fix for the problem that an etcd log line reports.
fix_for() {
  case $1 in
  *"rejected connection"*"certificate is valid for "*) source_address_fix "$1" ;;
  *"certificate is valid for "*) echo "another member answers at a member's address. Correct the members' addresses, then run up again." ;;
  *"not yet valid"*" is after "*) echo "a certificate has expired. If date -u on $NAME is right, set rotation to a new value and run up again." ;;
  *"not yet valid"*)
    echo "compare date -u on $NAME and on the machine that runs Pulumi, and correct the wrong clock (Linux: timedatectl set-ntp true)." \
      "Then run up again, which replaces certificates that are not valid yet."
    ;;
  *"dial tcp "*) unreachable_fix "$1" ;;
  *"cluster ID mismatch"*) echo "an etcd of another cluster uses a member's address. Stop that etcd, then run up again." ;;
  *"x509: "*) echo "the members do not trust each other's certificates. Set rotation to a new value, then run up again." ;;
  *) echo "a peer rejects the certificate of $NAME. Compare date -u on all hosts, correct the wrong clock, then run up again." ;;
  esac
}

# Prints why the member has no quorum and how to fix that, or the end of the member's log if no log
# line explains it. Sets `cause` to the explaining line (empty if there is none), or to "unknown" if
# the log cannot be read.
explain_no_quorum() {
  if ! cause=$(logged_cause); then
    cause=unknown
    echo "The log of $NAME cannot be read, so the cause is unknown."
    return
  fi
  if [ -z "$cause" ]; then
    echo "$NAME's last lines:"
    last_lines
    return
  fi
  echo "Cause, from the log of $NAME: $cause"
  echo "Fix: $(fix_for "$cause")"
}
