# shellcheck shell=sh
# Tells in what condition the data of the etcd member NAME is on this host. Every script asks here
# before it treats the data as gone, because the answer to a loss is to join or restore without the
# data.
# shellcheck source=components/etcd-cluster/common.sh
. ./common.sh

FSTAB=/etc/fstab

has_data() { [ -d "$STATE/data/member" ]; }

# Prints one of these lines:
#   whole
#   gone
#   foreign UID PATH  etcd's user may not use PATH, which belongs to UID, as after a copy by hand
#   read-only
#   incomplete        the write-ahead log or the database is missing, as during a copy
#   unmounted PATH    the data may be on the disk that belongs at PATH
#   unreadable        the disk reports an error
#   unknown           the script does not run as root
data_condition() {
  if [ "$(id -u)" != 0 ]; then
    echo unknown
  elif link=$(dangling_link); then
    echo "unmounted $(readlink -m "$link" | printable)"
  elif ! listing=$(LC_ALL=C ls "$STATE/data/member/." 2>&1); then
    case $listing in *"No such file or directory"*) absent_condition ;; *) echo unreadable ;; esac
  elif ! listing=$(LC_ALL=C ls -RL "$STATE/data/member/." 2>&1); then
    echo unreadable
  elif [ ! -w "$STATE/data/member" ]; then
    echo read-only
  elif is_incomplete "$listing"; then
    echo incomplete
  else
    foreign_file | grep . || echo whole
  fi
}

# Prints the first of the data's folders that is a symlink without a target. Fails if there is none.
dangling_link() {
  for data_folder in data data/member data/member/wal data/member/snap; do
    if [ -L "$STATE/$data_folder" ] && [ ! -e "$STATE/$data_folder" ]; then
      echo "$STATE/$data_folder"
      return
    fi
  done
  return 1
}

# A new VM may get the disk of its predecessor, so fstab also counts before the member's first run.
absent_condition() {
  if [ ! -e "$FSTAB" ]; then
    echo gone
  elif targets=$(disk_mount_points); then
    missing_mount "$targets" | grep . || echo gone
  else
    echo unreadable
  fi
}

# Prints the mount points in fstab whose file system could bring data along. That includes entries
# with the option noauto, such as an encrypted disk that a person unlocks. The root is always there,
# although a chroot does not show it as a mount point.
disk_mount_points() {
  awk '$1 !~ /^#/ && $2 ~ /^\/./ && $3 !~ /^(swap|tmpfs|ramfs)$/ { print $2 }' "$FSTAB" 2>/dev/null
}

# missing_mount TARGETS: prints the first mount point that would hold the data, and is not mounted.
missing_mount() {
  printf '%s\n' "$1" | grep . | while read -r target; do
    if is_inherited_entry "$target"; then continue; fi
    real_target=$(readlink -m "$target")
    for home in "$STATE" "$PRIVATE"; do
      place=$(readlink -m "$home/data/member")
      case $place/ in "$real_target"/*) mountpoint -q "$target" || echo "unmounted $target" ;; esac
    done
  done | head -n 1 | printable
}

# is_inherited_entry TARGET: a container or chroot that was made from a machine's image has that
# machine's fstab, and never mounts the system's partitions. A member that has run here may have
# left data on any disk, so no entry is ignored then.
is_inherited_entry() {
  if [ -e "$UNIT_FILE" ] || [ -e "$LOG" ]; then return 1; fi
  case ${1%/} in /var | /var/lib) ;; *) return 1 ;; esac
  systemd-detect-virt --quiet --container 2>/dev/null || systemd-detect-virt --quiet --chroot 2>/dev/null
}

# is_incomplete LISTING: without its write-ahead log, etcd would start as a new, empty member. A
# first start writes the database before the log, and the flag wal-dir puts the log elsewhere.
is_incomplete() {
  if [ -e "$MAY_BE_EMPTY" ] || grep -qs -e ' --wal-dir' "$STATE/arguments"; then return 1; fi
  ! printf '%s\n' "$1" | grep -qx db || ! printf '%s\n' "$1" | grep -q '\.wal$'
}

# systemd gives the member's folder to etcd's user, but looks into the folder only if the folder
# itself has another owner. A member without systemd runs as root.
foreign_file() {
  etcd_user=$(stat -c %u "$STATE/.")
  [ "$etcd_user" != 0 ] || return 0
  find "$STATE/data" ! -type l \( ! -uid "$etcd_user" -o ! -perm -u=rw -o -type d ! -perm -u=x \) \
    -printf 'foreign %U %p' -quit 2>/dev/null | printable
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
  rm -rf "$1.part" &&
    mkdir -m 700 "$1.part" &&
    printf '%s\n' "$2" >"$1.part/incident" &&
    cp -aL "$STATE/data/member" "$1.part/member" &&
    mv -T "$1.part" "$1" &&
    return
  rm -rf "$1.part"
  return 1
}

# The folder `data` stays, because it may be a symlink or a mount point that keeps the member on
# another disk.
remove_data() { rm -rf "$STATE/data/member"; }

# fault_in_words CONDITION: says why nothing may be done with the data, and how to fix that. Prints
# nothing for data that is whole, gone or foreign.
fault_in_words() {
  case $1 in
  unmounted*) echo "its data may be on the disk of ${1#* }, which is not mounted; mount the disk. If the disk is lost for good, remove ${1#* } from /etc/fstab, or remove the link to it in $STATE" ;;
  unreadable) echo "its data in $STATE/data cannot be read; dmesg shows the cause. If the disk is lost for good, replace the disk" ;;
  read-only) echo "its data in $STATE/data is on a read-only file system; mount the file system writable. dmesg shows the cause" ;;
  incomplete) echo "its data in $STATE/data lacks the write-ahead log or the database; finish the copy. If no complete copy exists, give the data up: mv $STATE/data/member $STATE/data.incomplete-$(date +%s)" ;;
  esac
}

# refuse_data CONDITION...: exits with an error if the data is in one of these conditions.
refuse_data() {
  condition=$(data_condition)
  case " $* " in *" ${condition%% *} "*) refuse "$(fault_in_words "$condition")" ;; esac
}

# Succeeds if a backup or a new cluster can be made from the data.
is_data_complete() { case $(data_condition) in whole | foreign* | read-only) ;; *) return 1 ;; esac }
