# shellcheck source-path=components/practice/vm
# Creates the base disk of virtual machines from a Docker image. The disk is stored in this user's
# cache, along with the image's kernel and initial RAM disk. `up` prints `kvm` (KVM works) or `tcg`
# (software emulation), followed by the disk's folder.
#
# Variables:
#   IMAGE  the image's id on this host's engine
. ../../host/library/prelude.sh
. ./machines.sh
. ./qemu.sh
. ./kvm.sh

SUBJECT="disk of virtual machines"
SPARE_MIB=200 # for the file system's own tables

check() {
  has_qemu
  require_program mke2fs e2fsprogs
}

# make FOLDER: creates the base disk in FOLDER, without a mount or a loop device. Concurrent runs
# are safe: each run builds in a temporary folder, and the first to finish renames its folder to
# FOLDER.
make() {
  mkdir -p "$(dirname "$1")"
  work=$(mktemp -d "$1.XXXXXX")
  container=$(docker create "${IMAGE:?}" true)
  mkdir "$work/root"
  # A pipe loses the exit code of its left side, and tar accepts an export that ends between files.
  { docker export "$container" || : >"$work/failed"; } | tar -x -p --numeric-owner -C "$work/root"
  docker rm "$container" >/dev/null
  if [ -e "$work/failed" ] || ! mv "$work/root/boot/vmlinuz" "$work/root/boot/initrd" "$work/"; then
    rm -rf "$work"
    refuse "the image $IMAGE could not be exported, or it has no kernel"
  fi
  truncate -s "$(($(du -sm "$work/root" | cut -f 1) * 5 / 4 + SPARE_MIB))M" "$work/disk.raw"
  mke2fs -q -t ext4 -d "$work/root" "$work/disk.raw"
  rm -rf "$work/root"
  mv -T "$work" "$1" 2>/dev/null || rm -rf "$work"
  [ -f "$1/disk.raw" ] || refuse "it could not be moved to $1; remove that folder, and try again"
}

up() {
  folder=$(vm_cache)/$(echo "${IMAGE#sha256:}" | cut -c 1-12)
  [ -f "$folder/disk.raw" ] || make "$folder"
  if has_kvm "$folder/vmlinuz"; then
    echo "kvm $folder"
  else
    echo "KVM does not work on this host: virtual machines run in software emulation, which is about ten times slower (a minute or two to boot)" >&2
    echo "tcg $folder"
  fi
}

down() { :; }
