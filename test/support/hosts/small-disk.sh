# shellcheck shell=sh
# Gives a folder a disk of its own, to fill it.

# shrink FOLDER KIB: leaves so much space.
shrink() {
  size=$(du -sk "$1" | cut -f 1)
  cp -a "$1" "$1.kept"
  mount -t tmpfs -o "size=$((size + $2))k" tmpfs "$1"
  cp -a "$1.kept/." "$1"
}

fill() { dd if=/dev/zero of="$1/filler" bs=4k 2>/dev/null || :; }

# enlarge FOLDER: what is in it now goes back to the disk that it was on.
enlarge() {
  rm -rf "$1/filler" "$1.kept"
  cp -a "$1" "$1.kept"
  umount "$1"
  cp -a "$1.kept/." "$1"
  rm -r "$1.kept"
}
