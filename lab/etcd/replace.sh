# shellcheck source-path=lab/etcd
# Gives the etcd member NAME on this host other data, and keeps its former data beside the new data.
# The member's unit stays as it is, so the next `pulumi up` finds nothing to change.
#
# Verbs:
#   halt   stops the member; its data stays in place
#   peers  runs on a member of the cluster that goes on: prints the fact `peer` for each member
#   expel  runs on that member: removes the member at PEER, if there is any
#   add    runs on that member too: adds JOINER at PEER, and prints the fact `initial`
#   join   moves the data aside, prints the fact `aside`, and joins the members INITIAL
#
# Variables:
#   NAME, SIZE_MB  as in client.sh
#   STAMP          the time that names the folder with the former data
#   JOINER, PEER   the name and the peer URL of the other member
#   INITIAL        for `join`: the value of --initial-cluster, as printed by `add`
#   RUN            the id of the restore that runs the verb; empty in a repair
. ../hosts/etcd/client.sh
. ../../components/etcd/scripts/restoring.sh

PID_FILE=/run/$UNIT.pid
DATA=$STATE/data
ASIDE=$STATE/data.before-${STAMP-}

# take_turn: waits for the end of an earlier verb, which goes on after its SSH connection is lost.
take_turn() {
  create_state_folder
  exec 9<"$STATE"
  flock 9
  check_own_turn
}

# If the folder was lost along with the data, $STATE may be a dangling symlink.
create_state_folder() {
  umask 077
  mkdir -p "$(readlink -m "$STATE")"
}

# A restore loses its lock with its connection, and another restore may then have begun.
check_own_turn() {
  local holder
  if [ -z "${RUN-}" ]; then
    check_no_restore
    return
  fi
  holder=$(cat "$RESTORE_LOCK")
  [ "$holder" = "$RUN" ] || refuse "another restore has taken over"
}

halt() {
  take_turn
  stop_member
}

peers() {
  local rows
  rows=$(ctl "$OWN_MEMBER" member list)
  echo "$rows" | awk -F ', ' '{ print "peer", $4 }'
}

expel() { change_members remove_peer; }

add() {
  change_members add_peer
  echo "$answer" | sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/initial \1/p'
}

# change_members COMMAND: sets `answer` to the output of COMMAND. etcd refuses a change of its
# members until they have been connected for 5 seconds.
change_members() {
  local deadline
  check_own_turn
  deadline=$(print_deadline "$LONG_SEC")
  until answer=$("$1" 2>&1); do
    if is_past "$deadline"; then refuse "it has not changed the member at $PEER: $(echo "$answer" | tail -n 1)"; fi
    sleep 0.5
  done
}

remove_peer() {
  local rows id
  rows=$(ctl "$OWN_MEMBER" member list) || return
  id=$(echo "$rows" | awk -F ', ' -v peer="${PEER:?}" '$4 == peer { print $1 }') || return
  [ -z "$id" ] || ctl "$OWN_MEMBER" member remove "$id"
}

add_peer() { ctl "$OWN_MEMBER" member add "${JOINER:?}" --peer-urls "${PEER:?}"; }

join() {
  take_turn
  stop_member
  move_aside
  fetch_data
  start_member
  await_own
  print_aside
}

# The member's unit has the flags of its first start, so a temporary etcd joins the cluster.
fetch_data() (
  log=$STATE/join.log
  trap '[ -z "${pid-}" ] || end_process "$pid" || :; rm -f "$log"' EXIT
  trap 'exit 1' INT TERM HUP
  pid=
  words=$(print_last_command | sed -e "s| --initial-cluster [^ ]*| --initial-cluster ${INITIAL:?}|" \
    -e 's| --initial-cluster-state [^ ]*| --initial-cluster-state existing|')
  copy_certificates_for_etcd
  # shellcheck disable=SC2046,SC2086 # one word a flag
  env NO_PROXY='*' $(print_architecture_variable) $words </dev/null >"$log" 2>&1 &
  pid=$!
  await_healthy "$OWN_MEMBER" "$pid" || refuse "it has not joined its cluster: $(tail -n 3 "$log")"
)

print_aside() { [ ! -e "$ASIDE" ] || echo "aside $ASIDE"; }

# Succeeds if the data folder is a symlink or a mount point. Such a folder must stay in place, or
# the member would be on another disk afterwards.
is_data_elsewhere() { [ -L "$DATA" ] || mountpoint -q "$DATA"; }

move_aside() {
  if ! is_data_elsewhere; then
    [ ! -e "$DATA" ] || mv -T "$DATA" "$ASIDE"
  elif has_data; then
    copy_data_to "$ASIDE" "restore ${STAMP-}" || refuse "its data could not be copied to $ASIDE, and was left unchanged"
    remove_data
  fi
}

move_back() {
  if is_data_elsewhere; then
    remove_data
    cp -a "$ASIDE/member" "$DATA/member"
    rm -rf "$ASIDE"
  else
    rm -rf "$DATA"
    mv "$ASIDE" "$DATA"
  fi
}

systemd() { [ -e "$UNIT_FILE" ]; }

# runs: succeeds if the etcd member is running, and sets `pid`.
runs() {
  pid=$(print_member_pid) || exit
  [ -n "$pid" ]
}

stop_member() {
  if systemd; then
    systemctl stop "$UNIT"
  elif runs; then
    end_process "$pid"
  fi
}

start_member() {
  # If the etcd member's state folder was lost, rebuild the folder's files, such as the cluster
  # token, from the member's systemd unit.
  [ -e "$STATE/token" ] || flag initial-cluster-token >"$STATE/token"
  restore_bootstrap_flags
  [ -e "$STATE/program" ] || print_last_command | sed 's|/etcd .*||' >"$STATE/program"
  if systemd; then
    [ -e "$STATE/owner" ] || sed -n 's/^# Owner: //p' "$UNIT_FILE" >"$STATE/owner"
    give_data_to_etcd
    systemctl reset-failed "$UNIT" 2>/dev/null || true
    systemctl start --no-block "$UNIT"
  else
    copy_certificates_for_etcd
    # shellcheck disable=SC2046 # one word a flag
    env NO_PROXY='*' $(print_architecture_variable) setsid nohup "$(program_folder)/etcd" $(cat "$STATE/arguments") \
      </dev/null >>"$LOG" 2>&1 3<&- 9<&- &
    echo $! >"$PID_FILE"
  fi
}
