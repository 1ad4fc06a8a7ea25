# shellcheck shell=sh
# Finds out from the log of the etcd member NAME why it has no quorum. A script includes this file
# after common.sh and cluster.sh, whose variable PEERS it uses.

# Lines that name a cause. The texts are those of Go's libraries, so all versions of etcd log them.
CAUSES='x509: |dial tcp |cluster ID mismatch'
# A peer that rejects a certificate tells the member no reason, so such a line is the last choice.
REJECTIONS='remote error: tls: '
# etcd logs its trouble with a peer every 5 seconds.
WATCH_SEC=7

# Prints what the member logs from now on, for WATCH_SEC. Older lines may name a cause that is over,
# such as a peer's restart.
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

# Prints the newest line that names a cause; nothing if the member logs none. Fails if the log
# cannot be read.
logged_cause() {
  recent_log=$(watch_log) || return
  for cause_pattern in "$CAUSES" "$REJECTIONS"; do
    if printf '%s\n' "$recent_log" | grep -E "$cause_pattern" | tail -n 1 | printable | cut -c 1-600 | grep .; then return; fi
  done
}

# member_at ADDRESS: prints the name of the member with this address, or the address if no member
# has it.
member_at() { printf '%s\n' "${PEERS:?}" | awk -v address="$1" 'index($3, "//" address ":") { name = $1 } END { print name ? name : address }'; }

peer_addresses() { printf '%s\n' "${PEERS:?}" | sed 's|.*//||; s|:.*||' | sort -u; }

# source_address_fix LINE: etcd accepts a peer only from an address that the peer's certificate
# names.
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

# unreachable_fix LINE
unreachable_fix() {
  socket=$(echo "$1" | sed 's/.*dial tcp \([0-9.:]*[0-9]\).*/\1/')
  peer_name=$(member_at "${socket%:*}")
  case $1 in
  *"connection refused"*) what_to_start="etcd on $peer_name" ;;
  *) what_to_start="the host of $peer_name" ;;
  esac
  echo "start $what_to_start, or open its TCP port ${socket#*:} for the other members."
}

# fix_for LINE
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

# Prints the cause and its fix, or the end of the log if no line names a cause. Sets cause to that
# line, or to "unknown".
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
