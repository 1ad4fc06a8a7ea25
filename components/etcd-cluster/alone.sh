# shellcheck shell=sh
# Recovers an etcd cluster that has lost so many members that the quorum cannot return: one
# surviving member restarts as a single-member cluster, and the other members join it. member.sh
# includes this file after membership.sh.
#
# Variable:
#   ALONE  the surviving member's name and an id for the incident, which may have any characters;
#          empty if no recovery was ever needed

# Succeeds if the etcd cluster is being recovered from one surviving member (the variable ALONE is
# set), and this member has not yet taken part in that recovery.
is_alone() { [ -n "${ALONE-}" ] && [ "$(cat "$STATE/alone" 2>/dev/null)" != "$ALONE" ]; }

after_the_loss() {
  if [ "${ALONE%% *}" = "$NAME" ]; then
    go_on_alone
    return
  fi
  end=$(($(date +%s) + ANSWER_SEC))
  until find_cluster 3; do
    [ "$(date +%s)" -lt "$end" ] || refuse "the member ${ALONE%% *}, from which the cluster is being recovered, does not answer with a quorum"
    sleep 1
  done
  stop_and_copy # the other one may lack writes that this one has
  wipe
  enter
}

# Stops the member, backs up its data, and sets `aside` to the backup's path. A repeated recovery
# keeps its first backup, because the earlier attempt may have changed the data.
stop_and_copy() {
  aside=$(backup_path)
  stop
  [ ! -e "$aside" ] || return 0
  if copy_data_to "$aside" "$ALONE"; then return; fi
  start_as_before || echo "etcd member $NAME: it could not be started again" >&2
  refuse "its data could not be copied to $aside, and was left unchanged. Make room on that disk, or fix the error above, and run up again"
}

# Prints the path of this incident's backup, or else an unused path. A name does not prove whose
# backup a folder is, because different ids can give the same name.
backup_path() {
  safe_id=$(printf %s "${ALONE#* }" | LC_ALL=C tr -c 'A-Za-z0-9._-' _ | cut -c 1-200)
  candidate=$STATE/data.before-$safe_id
  number=1
  while [ -e "$candidate" ] || [ -L "$candidate" ]; do
    incident=$(cat "$candidate/incident" 2>/dev/null) || incident=
    [ "$incident" != "$ALONE" ] || break
    number=$((number + 1))
    candidate=$STATE/data.before-$safe_id.$number
  done
  echo "$candidate"
}

# An existing unit is not rewritten, because the disk may be full.
start_as_before() {
  if [ -e "$UNIT_FILE" ]; then systemctl start --no-block "$UNIT"; else "start_$SUPERVISOR"; fi
}

# Backs up this member's data, then restarts the member as a single-member cluster with that data
# (https://etcd.io/docs/v3.4/op-guide/recovery/,
# https://etcd.io/docs/v2.3/admin_guide/#disaster-recovery).
go_on_alone() {
  stop_and_copy
  [ -z "$TLS" ] || sh -c "$(copy_certificates)"
  # shellcheck disable=SC2046 # one word a flag
  env $(architecture_variable) NO_PROXY='*' "$(program_folder)/etcd" $(arguments) --force-new-cluster </dev/null >"$STATE/alone.log" 2>&1 &
  forced=$!
  end=$(($(date +%s) + HEALTH_SEC))
  until [ -n "$(healthy "$OWN" 2)" ]; do
    if ! kill -0 "$forced" 2>/dev/null || [ "$(date +%s)" -ge "$end" ]; then
      kill "$forced" 2>/dev/null || :
      refuse "it failed to start as a single-member cluster ($aside has its data): $(tail -n 2 "$STATE/alone.log")"
    fi
    sleep 0.3
  done
  kill "$forced"
  { wait "$forced" || :; } 2>/dev/null
  rm -f "$STATE/alone.log"
  give_data_to_etcd # etcd just ran as root
  start
  await_health
}
