# shellcheck shell=sh
# Recovers an etcd cluster that has lost so many members that the quorum cannot return: one
# surviving member restarts as a single-member cluster, and the other members join it. resume.sh
# includes this file.
#
# Variable:
#   ALONE  the surviving member's name and an id for the incident, which may have any characters;
#          empty if no recovery was ever needed
# shellcheck source=components/etcd-cluster/join.sh
. ./join.sh

# Succeeds if the cluster is being recovered, and this member has not yet taken part.
has_pending_recovery() {
  local last_recovery
  [ -n "${ALONE-}" ] || return 1
  last_recovery=$(print_file_if_present "$STATE/alone") || exit
  [ "$last_recovery" != "$ALONE" ]
}

recover_from_lost_quorum() {
  local survivor="${ALONE%% *}"
  if [ "$survivor" = "$NAME" ]; then
    restart_as_only_member
    return
  fi
  await_cluster ||
    refuse "the member $survivor, from which the cluster is being recovered, does not answer with a quorum"
  stop_and_back_up # The survivor may lack writes that this member has.
  discard_data_and_join
}

# See https://etcd.io/docs/v3.4/op-guide/recovery/ and
# https://etcd.io/docs/v2.3/admin_guide/#disaster-recovery.
restart_as_only_member() {
  stop_and_back_up
  copy_certificates_for_etcd
  force_new_cluster
  give_data_to_etcd # etcd just ran as root.
  start_etcd
  await_health
}

# Runs etcd with --force-new-cluster until etcd has removed all other members from its data.
force_new_cluster() {
  local log="$STATE/alone.log"
  local architecture_variable folder arguments pid deadline
  architecture_variable=$(print_architecture_variable)
  folder=$(print_program_folder)
  arguments=$(print_etcd_arguments)
  deadline=$(print_deadline "$HEALTH_SEC")
  # shellcheck disable=SC2086 # one word a flag
  env $architecture_variable NO_PROXY='*' "$folder/etcd" $arguments --force-new-cluster \
    </dev/null >"$log" 2>&1 &
  pid=$!
  until is_healthy "$own_client_url" 2; do
    # The subshell keeps a failure of the clock from leaving this etcd running.
    if ! kill -0 "$pid" 2>/dev/null || (is_past "$deadline"); then
      kill "$pid" 2>/dev/null || :
      refuse "it failed to start as a single-member cluster ($backup_folder has its data): $(tail -n 2 "$log")"
    fi
    sleep 0.3
  done
  kill "$pid"
  { wait "$pid" || :; } 2>/dev/null
  rm -f "$log"
}

# Stops the member, backs up its data, and sets backup_folder. A repeated recovery keeps its first
# backup, because the earlier attempt may have changed the data.
stop_and_back_up() {
  backup_folder=$(print_backup_folder) || exit
  stop_etcd
  [ ! -e "$backup_folder" ] || return 0
  if copy_data_to "$backup_folder" "$ALONE"; then return 0; fi
  start_as_before || echo "etcd member $NAME: it could not be started again" >&2
  refuse "its data could not be copied to $backup_folder, and was left unchanged. Make room on that disk, or fix the error above, and run up again"
}

# Prints the path of this incident's backup, or else an unused path. A name does not prove whose
# backup a folder is, because different ids can give the same name.
print_backup_folder() {
  local safe_id first_choice folder incident number=1
  safe_id=$(printf %s "${ALONE#* }" | LC_ALL=C tr -c 'A-Za-z0-9._-' _) || return
  first_choice=$(printf '%s/data.before-%.200s' "$STATE" "$safe_id")
  folder=$first_choice
  while [ -e "$folder" ] || [ -L "$folder" ]; do
    incident=$(print_file_if_present "$folder/incident") || return
    [ "$incident" != "$ALONE" ] || break
    number=$((number + 1))
    folder=$first_choice.$number
  done
  echo "$folder"
}

# An existing unit is not rewritten, because the disk may be full.
start_as_before() {
  if [ -e "$UNIT_FILE" ]; then
    systemctl start --no-block "$UNIT"
  else
    "start_$SUPERVISOR"
  fi
}
