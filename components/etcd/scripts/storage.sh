# shellcheck source-path=components/etcd/scripts
# Tells whether the etcd member NAME has enough disk space, and whether etcd can use the member's
# data. data.sh tells whether that data is there.
. ./data.sh
. ./log.sh
. ./systemctl.sh

# Each file of the write-ahead log takes 64 MB, and etcd preallocates the next file.
LEAST_FREE_MB=128

# Patterns of the errors with which etcd, raft and the database give up on data that is damaged, or
# is older than what the member has acknowledged.
COMPLAINTS='tocommit\([0-9]+\) is out of range|has already been bootstrapped'
COMPLAINTS="$COMPLAINTS|crc mismatch|illegal tag|max entry size limit exceeded|wal: file not found"
COMPLAINTS="$COMPLAINTS|invalid database|checksum error|file size too small|invalid freelist page"
COMPLAINTS="$COMPLAINTS|failed to get all reachable pages|snapshot file doesn.t exist"
COMPLAINTS="$COMPLAINTS|does not match with snapshot|found data inconsistency|corrupted"

# Prints the free bytes on the file system that holds etcd's data folder, or that holds the nearest
# existing parent if the folder is missing.
print_free_bytes() {
  local place output
  place=$(readlink -m "$STATE/data") || return
  while [ ! -d "$place" ]; do place=$(dirname "$place") || return; done
  output=$(df --output=avail -B1 "$place") || return
  echo "${output##*[!0-9]}"
}

# Prints nothing if etcd has enough disk space.
print_disk_shortage() {
  local free_bytes free_mb
  free_bytes=$(print_free_bytes) || return
  free_mb=$((${free_bytes:?} / 1000000))
  [ "$free_mb" -ge "$LEAST_FREE_MB" ] ||
    echo "$free_mb MB free in $STATE, and etcd needs $LEAST_FREE_MB MB"
}

# On a full disk, the script could not even rewrite the member's records.
check_disk_space() {
  local shortage
  shortage=$(print_disk_shortage) || exit
  [ -z "$shortage" ] ||
    refuse "$shortage; free disk space, for example with journalctl --vacuum-size=50M"
}

holds_disk_space() {
  local shortage
  shortage=$(print_disk_shortage) || exit
  [ -z "$shortage" ] || drifted "$shortage"
}

# The verdict lets etcd hash its database. etcd fetches the uncached pages one by one, and applies
# no write meanwhile. Reading the file in order fills the kernel's cache ten times as fast.
cache_database_in_background() {
  timeout 30 cat "$STATE/data/member/snap/db" </dev/null >/dev/null 2>&1 &
}

# print_complaint LINES: prints the first error about the data in these LINES of etcd's log, if any.
print_complaint() {
  local complaints
  complaints=$(select_lines "$1" -Eo -e "$COMPLAINTS") || return
  echo "${complaints%%"$NEWLINE"*}"
}

# Prints etcd's recent error about the data, if any. The log says nothing about the present data if
# the unit was stopped, or if etcd cannot get at the data.
print_recent_complaint() {
  local condition state lines
  condition=$(print_data_condition) || return
  [ "$condition" = whole ] || return 0
  if [ "${SUPERVISOR:?}" = systemd ]; then
    state=$(print_unit_property "$UNIT" ActiveState) || return
    [ "$state" != inactive ] || return 0
  fi
  lines=$(print_recent_log) || return
  print_complaint "$lines"
}

# print_unusable_data COMPLAINT
print_unusable_data() {
  echo "etcd cannot use the data in $STATE, which is damaged or older than the cluster expects ($1)"
}
