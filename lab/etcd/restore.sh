# shellcheck source-path=lab/etcd
# Replaces the data of the etcd member NAME on this host with a backup. Members of the restored
# cluster cannot mix with members of the old cluster, because the backup has another cluster id.
#
# Verbs, in the order in which a restore runs them:
#   look      prints facts about the member and its keys (keys.sh), and changes nothing
#   networks  prints the fact `networks`, with etcd's answer for the keys of the Docker engines
#   prepare   on the first host: reads FILES from the descriptor 3, makes a cluster of one from them
#             beside the running member, and prints the keys of that cluster
#   withdraw  stops the member, and notes that a restore is under way
#   switch    on the first host: moves the member's data aside, and starts the prepared cluster
#   add, join as in replace.sh
#   put_back  undoes a failed restore: keeps the new data as a copy, moves the old data back, and
#             starts the member
#   finish    removes the prepared data and the note
#
# Variables, besides those of replace.sh:
#   BACKUP    a text that tells this backup from others
#   FILES     for `prepare`: one "NAME BYTES" line for each file of the backup that is sent
#   LOCKS_V2  for `prepare`: yes if the v2 API must be closed to named clients
#   STORE     for `prepare`, if the backup's networks are not to be kept: the keys that replace
#             those networks, one URL-encoded `NAME VALUE` per line
. ./replace.sh
. ./scratch.sh
. ../../components/etcd/scripts/v2Lock.sh

NOTE=$STATE/restoring

look() {
  [ -n "$(flag initial-cluster-token)" ] || refuse "it has no unit and no arguments on this host; create it with pulumi up"
  refuse_if_data unmounted unreadable read-only
  echo "version $(version)"
  echo "token $(flag initial-cluster-token)"
  echo "free $(print_free_bytes)"
  echo "complaint $(print_recent_complaint)"
  if serves_v2; then echo "v2 yes"; fi
  written=$(find "$DATA/member/wal/" -name '*.wal' -printf '%T@\n' 2>/dev/null | sort -n | tail -n 1)
  [ -z "$written" ] || echo "written $written"
  [ "$(print_file_if_present "$NOTE")" != "${BACKUP:?}" ] || find "$NOTE" -printf 'withdrawn %T@\n'
  if ! runs; then
    printf 'quorum no\nkeys\nunlisted\n'
    return
  fi
  echo "running yes"
  print_quorum_fact
  list_keys "$OWN_MEMBER" local
}

networks() {
  local answer
  answer=$(run_curl "$LONG_SEC" "$OWN_MEMBER/v2/keys/docker?recursive=true&quorum=true")
  echo "networks $answer"
}

# The prepared data is on the disk of the member's data, so that moving it takes no time.
print_prepared_folder() { if is_data_elsewhere; then echo "$DATA/prepared"; else echo "$STATE/prepared"; fi; }

prepare() {
  take_turn
  check_isolation
  prepared=$(print_prepared_folder)
  rm -rf "$prepared"
  mkdir "$prepared"
  trap 'stop_isolated_etcd || :; rm -rf "$prepared"' EXIT
  trap 'exit 1' INT TERM HUP PIPE
  receive_files
  step "starting a scratch member from the backup"
  unpack "$prepared"
  scratch "$prepared/data"
  in_isolation list_keys "$SCRATCH_URL"
  in_isolation adopt_copy
  stop_isolated_etcd
  find "$prepared" -exec sync {} +
  echo prepared
  trap - EXIT
}

# Unlike head, dd reads no byte of the next file.
receive_files() {
  local name bytes
  echo "${FILES:?}" | while read -r name bytes; do
    dd of="$prepared/$name" bs=1M count="$bytes" iflag=count_bytes,fullblock status=none <&3
    [ "$(stat -c %s "$prepared/$name")" = "$bytes" ] || refuse "it has not received all of $name"
  done
}

# Makes the scratch member's cluster this member's cluster, which EtcdCluster knows by its token.
# The alarms in a backup are about members that no longer exist.
adopt_copy() {
  local rows
  ctl "$SCRATCH_URL" alarm disarm >/dev/null
  ctl "$SCRATCH_URL" put dockernet/token "$(flag initial-cluster-token)" >/dev/null || refuse "the copy does not accept writes"
  [ -z "${STORE+set}" ] || replace_networks
  # The backup may be older than the first named client.
  if [ "${LOCKS_V2:?}" = yes ]; then lock_v2 "$SCRATCH_URL"; fi
  rows=$(ctl "$SCRATCH_URL" member list)
  ctl "$SCRATCH_URL" member update "${rows%%,*}" --peer-urls "$(flag initial-advertise-peer-urls)" >/dev/null
}

# The running Docker engines know only the networks of the cluster that has run until now.
replace_networks() {
  case $(run_curl 20 -X DELETE "$SCRATCH_URL/v2/keys/docker?recursive=true") in
  *'"action":"delete"'* | *'"errorCode":100,'*) ;;
  *) refuse "it did not remove the networks of the earlier cluster" ;;
  esac
  echo "$STORE" | while read -r name value; do
    [ -n "$name" ] || continue
    printf 'value=%s' "$value" | run_curl 5 -f -X PUT -d @- "$SCRATCH_URL/v2/keys$name" >/dev/null || exit 1
  done || refuse "it did not store the engines' networks"
}

withdraw() {
  halt
  echo "${BACKUP:?}" >"$NOTE"
}

switch() {
  prepared=$(print_prepared_folder)
  [ -d "$prepared/data/member" ] || refuse "the prepared data in $prepared is gone"
  withdraw
  move_aside
  mkdir -p "$DATA"
  mv -T "$prepared/data/member" "$DATA/member"
  rm -rf "$prepared"
  start_member
  await_own
  print_aside
}

put_back() {
  halt
  if [ -e "$ASIDE" ]; then
    keep_restored_data
    move_back
  fi
  start_member
  clean_up
}

# Clients may have written to the restored cluster.
keep_restored_data() (
  ASIDE=$ASIDE-undone
  has_data || return 0
  move_aside
  print_aside
)

finish() {
  take_turn
  clean_up
}

clean_up() { rm -rf "$(print_prepared_folder)" "$NOTE"; }
