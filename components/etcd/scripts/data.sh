# shellcheck source-path=components/etcd/scripts
# Tells in what condition the data of the etcd member NAME is on this host. Every script asks here
# before it treats the data as gone, because the answer to a loss is to join or restore without the
# data.
. ./common.sh

FSTAB=/etc/fstab

has_data() { [ -d "$STATE/data/member" ]; }

# refuse_if_data CONDITION...: exits with an error if the data is in one of these conditions.
refuse_if_data() {
  local condition
  condition=$(print_data_condition) || exit
  if has_word "$*" "${condition%% *}"; then refuse "$(print_data_fault "$condition")"; fi
}

# Succeeds if a backup or a new cluster can be made from the data.
is_data_complete() {
  local condition
  condition=$(print_data_condition) || exit
  has_word "whole foreign read-only" "${condition%% *}"
}

# Prints one of these lines, or fails if the condition cannot be determined:
#   whole
#   gone
#   foreign UID PATH  etcd's user may not use PATH, which belongs to UID, as after a copy by hand
#   read-only
#   incomplete        the write-ahead log or the database is missing, as during a copy
#   unmounted PATH    the data may be on the disk that belongs at PATH
#   unreadable        the disk reports an error
#   unknown           the script does not run as root
print_data_condition() {
  local user_id link_target ls_output
  user_id=$(id -u) || return
  if [ "$user_id" != 0 ]; then
    echo unknown
    return
  fi
  link_target=$(print_missing_link_target) || return
  if [ -n "$link_target" ]; then
    print_printable "unmounted $link_target"
  elif ls_output=$(LC_ALL=C ls "$STATE/data/member/." 2>&1); then
    print_condition_of_present_data
  elif contains "$ls_output" "No such file or directory"; then
    print_condition_of_absent_data
  else
    echo unreadable
  fi
}

# Prints the target of the first of the data's folders that is a dangling symlink, if there is any.
print_missing_link_target() {
  local folder
  for folder in data data/member data/member/wal data/member/snap; do
    if [ -L "$STATE/$folder" ] && [ ! -e "$STATE/$folder" ]; then
      readlink -m "$STATE/$folder"
      return
    fi
  done
}

print_condition_of_present_data() {
  local listing foreign_file
  if ! listing=$(LC_ALL=C ls -RL "$STATE/data/member/." 2>&1); then
    echo unreadable
  elif [ ! -w "$STATE/data/member" ]; then
    echo read-only
  elif is_incomplete "$listing"; then
    echo incomplete
  else
    foreign_file=$(print_foreign_file) || return
    echo "${foreign_file:-whole}"
  fi
}

# is_incomplete LISTING: without its write-ahead log, etcd would start as a new, empty member. A
# first start writes the database before the log, and the flag wal-dir puts the log elsewhere.
is_incomplete() {
  local arguments
  if has_line "$1" db && contains "$1$NEWLINE" ".wal$NEWLINE"; then return 1; fi
  [ ! -e "$MAY_BE_EMPTY" ] || return 1
  arguments=$(print_file_if_present "$STATE/arguments") || exit
  ! contains "$arguments" " --wal-dir"
}

# Prints `foreign UID PATH` for the first file that etcd's user may not use, if there is any.
# systemd gives the member's folder to etcd's user, but looks into the folder only if the folder
# itself has another owner. A member without systemd runs as root.
print_foreign_file() {
  local etcd_user foreign_file
  [ -e "$STATE/data" ] || return 0
  etcd_user=$(stat -c %u "$STATE/.") || return
  [ "$etcd_user" != 0 ] || return 0
  # A running etcd may delete a file while find reads the folder.
  foreign_file=$(find "$STATE/data" -ignore_readdir_race ! -type l \
    \( ! -uid "$etcd_user" -o ! -perm -u=rw -o -type d ! -perm -u=x \) \
    -printf 'foreign %U %p' -quit) || return
  [ -z "$foreign_file" ] || print_printable "$foreign_file"
}

# A new VM may get the disk of its predecessor, so fstab also counts before the member's first run.
print_condition_of_absent_data() {
  local mount_points mount_point
  if ! mount_points=$(list_disk_mount_points); then
    echo unreadable
    return
  fi
  for mount_point in $mount_points; do
    if is_inherited_entry "$mount_point"; then continue; fi
    if is_above_data "$mount_point" && ! mountpoint -q "$mount_point"; then
      print_printable "unmounted $mount_point"
      return
    fi
  done
  echo gone
}

# Prints the mount points in fstab whose file system could bring data along. That includes entries
# with the option noauto, such as an encrypted disk that a person unlocks. The root is always there,
# although a chroot does not show it as a mount point.
list_disk_mount_points() {
  [ -e "$FSTAB" ] || return 0
  awk '$1 !~ /^#/ && $2 ~ /^\/./ && $3 !~ /^(swap|tmpfs|ramfs)$/ { print $2 }' "$FSTAB" 2>/dev/null
}

# is_inherited_entry MOUNT_POINT: a container or chroot that was made from a machine's image has
# that machine's fstab, and never mounts the system's partitions. A member that has run here may
# have left data on any disk, so no entry is ignored then.
is_inherited_entry() {
  if [ -e "$UNIT_FILE" ] || [ -e "$LOG" ]; then return 1; fi
  has_word "/var /var/lib" "${1%/}" || return 1
  systemd-detect-virt --quiet --container 2>/dev/null ||
    systemd-detect-virt --quiet --chroot 2>/dev/null
}

# is_above_data MOUNT_POINT: succeeds if a disk at MOUNT_POINT would hold the member's data.
is_above_data() {
  local real_mount_point folder real_data
  real_mount_point=$(readlink -m "$1") || exit
  for folder in "$STATE" "$PRIVATE"; do
    real_data=$(readlink -m "$folder/data/member") || exit
    case $real_data/ in "$real_mount_point"/*) return 0 ;; esac
  done
  return 1
}

# print_data_fault CONDITION: says why nothing may be done with the data, and how to fix that.
# Prints nothing for data that is whole, gone or foreign.
print_data_fault() {
  case $1 in
  unmounted*) echo "its data may be on the disk of ${1#* }, which is not mounted; mount the disk. If the disk is lost for good, remove ${1#* } from /etc/fstab, or remove the link to it in $STATE" ;;
  unreadable) echo "its data in $STATE/data cannot be read; dmesg shows the cause. If the disk is lost for good, replace the disk" ;;
  read-only) echo "its data in $STATE/data is on a read-only file system; mount the file system writable. dmesg shows the cause" ;;
  incomplete) echo "its data in $STATE/data lacks the write-ahead log or the database; finish the copy. If no complete copy exists, give the data up: mv $STATE/data/member $STATE/data.incomplete-$(date +%s)" ;;
  esac
}

# An empty data folder may belong to root too, as a mount point or a new disk does.
repair_data_ownership() {
  local foreign_file
  foreign_file=$(print_foreign_file) || exit
  [ -z "$foreign_file" ] || give_data_to_etcd
}

give_data_to_etcd() {
  chown -R --reference="$STATE/." "$STATE/."
  chmod -R u+rwX "$STATE/."
  # A symlink may lead to a disk that has other files too, so follow only the links to etcd's files.
  if has_data; then chown -RL --reference="$STATE/." "$STATE/data/member"; fi
}

# copy_data_to FOLDER INCIDENT: copies the stopped member's data to the new data folder FOLDER, with
# files in place of symlinks, and records in the file `incident` what the copy was made for. FOLDER
# appears only when the copy is complete. After a failure, nothing of the copy is left.
copy_data_to() {
  if write_data_copy "$1.part" "$2" && mv -T "$1.part" "$1"; then return 0; fi
  rm -rf "$1.part"
  return 1
}

# write_data_copy FOLDER INCIDENT
write_data_copy() {
  rm -rf "$1" || return
  mkdir -m 700 "$1" || return
  printf '%s\n' "$2" >"$1/incident" || return
  cp -aL "$STATE/data/member" "$1/member" || return
  # The original may be deleted next, and some file systems report a full disk only at a sync.
  find "$1" -exec sync {} +
}

# The folder `data` stays, because it may be a symlink or a mount point that keeps the member on
# another disk.
remove_data() { rm -rf "$STATE/data/member"; }
