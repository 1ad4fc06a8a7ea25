# shellcheck source-path=components/etcd/scripts
# Tells which member of its cluster this host's etcd member is, and whether that member has a
# quorum. join.sh, resume.sh and leave.sh build on these functions.
#
# Variables:
#   ADDRESS                 IPv4 address of the member
#   CLIENT_PORT, PEER_PORT  TCP ports of the member
. ./process.sh
. ./turn.sh
. ./cause.sh
. ./ownQuorum.sh
. ./sides.sh
. ./wal.sh

# How long to wait for a member to become healthy, in seconds.
HEALTH_SEC=$((60 + 4 * EXTRA_SEC))
# How long the drift probe waits for the member to have a leader, in seconds. An election takes up
# to 2 s.
ELECTION_SEC=3

# Sets own_peer_url and own_client_url. Set tls_folder first, which selects http or https.
read_own_urls() {
  # shellcheck disable=SC2034 # used by the including scripts
  own_peer_url=$(print_scheme)://${ADDRESS-}:${PEER_PORT-}
  own_client_url=$(print_scheme)://${ADDRESS-}:${CLIENT_PORT-}
}

# print_own_row ROWS: prints the row of the member list that describes this host's member, if any.
print_own_row() {
  local id
  id=$(print_member_id) || return
  select_lines "$1" -e "^$id, "
}

# Prints "learner" or "voter" for this host's member. Prints nothing if the role is unknown, because
# the cluster does not respond, or the write-ahead log does not contain the member's id yet.
print_member_role() {
  local rows row
  rows=$(list_member_rows "$cluster_urls") || return 0
  row=$(print_own_row "$rows") || return 0
  case $row in
  "") ;;
  *", true") echo learner ;;
  *) echo voter ;;
  esac
}

# Sets member_rows to the cluster's member list. Fails if the cluster does not respond.
read_member_rows() {
  # shellcheck disable=SC2034 # used by the including scripts
  member_rows=$(list_member_rows "$cluster_urls")
}

# Waits until the member has a quorum. Otherwise explains why, rolls back and fails.
await_health() {
  local deadline
  deadline=$(print_deadline "$HEALTH_SEC")
  until is_healthy "$own_client_url" 2; do
    if is_past "$deadline"; then
      echo "etcd member $NAME: no quorum after $HEALTH_SEC s" >&2
      explain_no_quorum >&2
      roll_back_unit
      return 1
    fi
    renew_cluster_lock
    sleep 0.3
  done
}

# Reports drift if this member has no quorum. Each member probes itself, because any other host may
# be off. Repairing the member makes quorum.sh run again and wait for the quorum.
holds_quorum() {
  local deadline
  deadline=$(print_deadline "$ELECTION_SEC")
  until has_leader "$own_client_url"; do
    if is_past "$deadline"; then
      drifted "it has no quorum with its peers on TCP port $PEER_PORT; up waits for the quorum, or shows the cause"
    fi
    sleep 0.5
  done
}

# Succeeds if this member's cluster answers, and TOKEN_KEY does not hold the token. The file `token`
# beside the member's data has proved whose cluster that is (check_claim).
is_token_key_wrong() {
  local stored_token
  is_listening "$own_client_url" || return 1
  stored_token=$(print_key "$own_client_url" "$TOKEN_KEY") || return 1
  [ "$stored_token" != "${TOKEN:?}" ]
}

holds_token_key() {
  if is_token_key_wrong; then drifted "the key $TOKEN_KEY does not hold the cluster's token"; fi
}

# A member that joins in the same update waits for this key. If the write fails, as during an alarm,
# quorum.sh repeats the write.
restore_token_key() {
  is_token_key_wrong || return 0
  run_etcdctl "$own_client_url" 3 put "$TOKEN_KEY" "$TOKEN" >/dev/null || :
}
