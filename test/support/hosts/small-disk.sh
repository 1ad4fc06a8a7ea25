# Shell functions that put a folder on a small tmpfs, so that a test can simulate a full disk.

# shrink FOLDER KIB: moves the folder's content onto a tmpfs that has KIB kibibytes of free space.
shrink() {
  size=$(du -sk "$1" | cut -f 1)
  cp -a "$1" "$1.kept"
  mount -t tmpfs -o "size=$((size + $2))k" tmpfs "$1"
  cp -a "$1.kept/." "$1"
}

fill() { dd if=/dev/zero of="$1/filler" bs=4k 2>/dev/null || :; }

# enlarge FOLDER: removes the tmpfs, and moves the folder's current content back to the original
# disk.
enlarge() {
  rm -rf "$1/filler" "$1.kept"
  cp -a "$1" "$1.kept"
  umount "$1"
  cp -a "$1.kept/." "$1"
  rm -r "$1.kept"
}
