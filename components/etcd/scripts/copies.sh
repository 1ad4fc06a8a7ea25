# shellcheck source-path=components/etcd/scripts
# The copies of its data that the etcd member NAME keeps in $STATE, before a recovery changes the
# data, and before the member discards the data. Only down deletes a copy.
. ./process.sh

# stop_and_back_up INCIDENT: stops the member, copies its data, and sets backup_folder. INCIDENT is
# a member's name and an id. A repeated incident keeps its first copy, because the earlier attempt
# may have changed the data.
stop_and_back_up() {
  backup_folder=$(print_backup_folder "$1") || exit
  stop_etcd
  [ ! -e "$backup_folder" ] || return 0
  if copy_data_to "$backup_folder" "$1"; then
    echo "$SUBJECT: $backup_folder has a copy of its data" >&2
    return 0
  fi
  start_as_before || echo "$SUBJECT: it could not be started again" >&2
  refuse "its data could not be copied to $backup_folder, and was left unchanged. Make room on that disk, or fix the error above, and run up again"
}

# No earlier copy may stand in for data that is deleted, so the incident is new each time.
back_up_and_discard_data() {
  local time
  time=$(date -u +%Y-%m-%dT%H-%M-%SZ) || exit
  stop_and_back_up "$NAME $time"
  remove_data
}

# print_backup_folder INCIDENT: prints the path of the incident's copy, or else an unused path. A
# name does not prove whose copy a folder is, because different ids can give the same name.
print_backup_folder() {
  local safe_id first_choice folder incident number=1
  safe_id=$(printf %s "${1#* }" | LC_ALL=C tr -c 'A-Za-z0-9._-' _) || return
  first_choice=$(printf '%s/data.before-%.200s' "$STATE" "$safe_id")
  folder=$first_choice
  while [ -e "$folder" ] || [ -L "$folder" ]; do
    incident=$(print_file_if_present "$folder/incident") || return
    [ "$incident" != "$1" ] || break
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

list_copies() {
  local folder
  for folder in "$STATE"/data.before-*; do
    case $folder in *.part) continue ;; esac
    if [ -d "$folder" ]; then print_printable "$folder" || return; fi
  done
}

has_copies() {
  local copies
  copies=$(list_copies) || exit
  [ -n "$copies" ]
}
