# shellcheck source-path=lab/operate/backup
# Replaces the data of the etcd member NAME on this host with a backup. Members of the restored
# cluster cannot mix with members of the old cluster, because `etcdctl backup` gave the backup a new
# cluster id.
#
# Verbs, in the order in which a restore runs them:
#   look      prints facts about the member and changes nothing: version, token, free (bytes),
#             complaint (etcd's error), written (time of the last write, in seconds), running,
#             healthy and keys
#   part      appends PART to the uploaded copy of the backup, next to the member's data
#   halt      stops the member, moves its data aside, and prints where the data now is
#   first     starts a one-member cluster from the uploaded copy, prints the restored keys, and then
#             starts the member normally
#   add       runs on the first host: adds JOINER to the cluster, and prints the members in the
#             format of --initial-cluster
#   join      joins the cluster of the members INITIAL, and then starts the member normally
#   finish    waits until the member has a quorum
#   put_back  undoes a failed restore: moves the old data back, and starts the member
#   drop      removes the uploaded copy
#
# Variables:
#   NAME     the etcd member's name
#   STAMP    the restore's timestamp, used in the names of the uploaded copy and the old data
#   PART     for `part`: the next piece of the backup, in base64
#   STORE    for `first`, if the backup is from an earlier cluster: the engines' keys in the current
#            cluster, one URL-encoded `NAME VALUE` per line
#   JOINER   for `add`: the name of the joining member
#   PEER     for `add`: the peer URL of the joining member
#   INITIAL  for `join`: the value of --initial-cluster, as printed by `add`
. ../../hosts/etcd/client.sh

PID_FILE=/run/$UNIT.pid
COPY=$STATE/restore-${STAMP-}.tgz
DATA=$STATE/data
ASIDE=$STATE/data.before-${STAMP-}

systemd() { [ -e "$UNIT_FILE" ]; }

flag() { print_last_command | sed -n "s/.* --$1 \([^ ]*\).*/\1/p"; }

# runs: succeeds if the etcd member is running, and sets `pid`. Only the exit code 1 of pidof(8)
# means that no etcd is running, so any other failure of pidof is an error.
runs() {
  all=$(pidof etcd) || [ $? = 1 ] || refuse "pidof fails on this host, so it is unknown whether it runs; install sysvinit-utils"
  for pid in $all; do
    if tr '\0' ' ' <"/proc/$pid/cmdline" | grep -Fq -- "etcd --name $NAME --initial-advertise"; then return; fi
  done
  return 1
}

look() {
  [ -n "$(flag initial-cluster-token)" ] || refuse "it has no unit and no arguments on this host; create it with npx pulumi up"
  refuse_if_data unmounted unreadable read-only
  echo "version $(version)"
  echo "token $(flag initial-cluster-token)"
  echo "free $(print_free_bytes)"
  echo "complaint $(print_recent_complaint)"
  written=$(find "$DATA/member/wal" -name '*.wal' -printf '%T@\n' 2>/dev/null | sort -n | tail -n 1)
  [ -z "$written" ] || echo "written ${written%.*}"
  runs || return 0
  echo "running yes"
  ! healthy "$OWN_MEMBER" || echo "healthy yes"
  keys own "$OWN_MEMBER" local 2>/dev/null || true
}

# make_folder: creates $STATE, the etcd member's state folder. If the folder was lost along with the
# data, $STATE may be a dangling symlink, so the symlink's target is created.
make_folder() { (umask 077 && mkdir -p "$(readlink -m "$STATE")"); }

part() {
  make_folder
  (umask 077 && printf %s "${PART:?}" | base64 -d >>"$COPY")
}

# Succeeds if the data folder is a symlink or a mount point. Such a folder must stay in place, or
# the restored member would be on another disk.
is_data_elsewhere() { [ -L "$DATA" ] || mountpoint -q "$DATA"; }

move_aside() {
  if ! is_data_elsewhere; then
    [ ! -e "$DATA" ] || mv "$DATA" "$ASIDE"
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

halt() {
  stop_member
  move_aside
  [ ! -e "$ASIDE" ] || echo "aside $ASIDE"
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
    restore_certificates
    # shellcheck disable=SC2046 # one word a flag
    env NO_PROXY='*' $(print_architecture_variable) setsid nohup "$(program_folder)/etcd" $(cat "$STATE/arguments") </dev/null >>"$LOG" 2>&1 &
    echo $! >"$PID_FILE"
  fi
}

restore_certificates() {
  [ -n "$tls_folder" ] || return 0
  make_folder
  copy_certificates_for_etcd
}

# temporary FLAG VALUE...: starts a temporary etcd with the member's command line, in which the
# given flags get new values. Waits until that etcd has a quorum.
temporary() {
  words=$(print_last_command)
  while [ $# -gt 0 ]; do
    words=$(echo "$words" | sed "s| --$1 [^ ]*| --$1 $2|")
    shift 2
  done
  restore_certificates
  # shellcheck disable=SC2046,SC2086 # one word a flag
  env NO_PROXY='*' $(print_architecture_variable) $words ${FORCE-} </dev/null >"$WORK_LOG" 2>&1 &
  temporary_pid=$!
  await_healthy "$OWN_MEMBER" "$temporary_pid" || refuse "it does not start from the backup: $(tail -n 3 "$WORK_LOG")"
}

end_etcd() {
  [ -z "${temporary_pid-}" ] || end_process "$temporary_pid" || :
  temporary_pid=
}

begin() {
  umask 077
  WORK_LOG=$STATE/restore.log
  trap 'end_etcd; rm -f "$WORK_LOG"' EXIT
  trap 'exit 1' INT TERM HUP
}

first() {
  begin
  mkdir -p "$DATA"
  # Unpacking the folder `data` itself would replace a symlink of that name.
  tar -C "$DATA" --strip-components=1 -xzf "$COPY" data || refuse "the copy could not be unpacked"
  # No Docker engine may write to etcd before the restored keys are listed for verification, so this
  # temporary etcd accepts clients only on the loopback interface.
  FORCE=--force-new-cluster temporary listen-client-urls "$OWN_MEMBER"
  keys restored "$OWN_MEMBER"
  [ -z "${STORE+set}" ] || keep_networks
  id=$(ctl "$OWN_MEMBER" member list | cut -d , -f 1)
  ctl "$OWN_MEMBER" member update "$id" --peer-urls "$(flag initial-advertise-peer-urls)" >/dev/null
  end_etcd
  start_member
  await_own
}

# keep_networks: replaces the cluster token and Docker's keys in the restored etcd data with those
# of the cluster that ran just before the restore. The running Docker engines know only that
# cluster's networks, and the EtcdCluster component recognises its cluster by the token.
keep_networks() {
  ctl "$OWN_MEMBER" put dockernet/token "$(flag initial-cluster-token)" >/dev/null || refuse "it does not accept writes"
  case $(run_curl 20 -X DELETE "$OWN_MEMBER/v2/keys/docker?recursive=true") in
  *'"action":"delete"'* | *'"errorCode":100,'*) ;;
  *) refuse "it did not remove the networks of the earlier cluster" ;;
  esac
  printf '%s\n' "$STORE" | while read -r name value; do
    [ -n "$name" ] || continue
    printf 'value=%s' "$value" | run_curl 5 -f -X PUT -d @- "$OWN_MEMBER/v2/keys$name" >/dev/null || exit 1
  done || refuse "it did not store the engines' networks"
}

await_own() { await_healthy "$OWN_MEMBER" || refuse "no quorum after the restore; its last lines: $(print_last_log_lines | tail -n 3)"; }

add() {
  end=$(($(date +%s) + 30))
  # etcd refuses to add a member until the existing members have been connected for 5 seconds, so
  # retry.
  until answer=$(ctl "$OWN_MEMBER" member add "${JOINER:?}" --peer-urls "${PEER:?}" 2>&1); do
    [ "$(date +%s)" -lt "$end" ] || refuse "etcdctl member add failed: $(echo "$answer" | tail -n 1)"
    sleep 0.5
  done
  echo "$answer" | sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/initial \1/p'
}

join() {
  begin
  temporary initial-cluster "${INITIAL:?}" initial-cluster-state existing
  end_etcd
  start_member
  await_own
}

finish() { await_own; }

put_back() {
  stop_member
  if [ -e "$ASIDE" ]; then move_back; fi
  rm -f "$COPY"
  start_member
}

drop() { rm -f "$COPY"; }
