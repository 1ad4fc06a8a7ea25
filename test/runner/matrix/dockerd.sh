#!/bin/sh
# Runs the dockerd of another Debian release as the ENGINE of test/support/world.sh, which provides
# isolated namespaces for tests. dockerd uses that release's programs and libraries, and the
# processes, devices, sockets and data of the isolated namespaces.
#   SYSTEM    the root file system of the other Debian release
#   PROGRAMS  a folder of programs that replace those in $SYSTEM/usr/sbin; may be empty
#   FOLDER    the working folder of world.sh
set -eu
# Use pivot_root instead of chroot. A command that enters a container starts from the root of the
# mount namespace (setns(2)), so $SYSTEM must become that root.
# shellcheck disable=SC2016 # the inner shell expands it
exec unshare --mount sh -euc '
  mount --bind "$SYSTEM" "$SYSTEM"
  for folder in /proc /sys /dev /run /var/lib/docker /var/lib/containerd "$FOLDER"; do
    mkdir -p "$SYSTEM$folder"
    mount --rbind "$folder" "$SYSTEM$folder"
  done
  for program in ${PROGRAMS:+"$PROGRAMS"/*}; do
    mount --bind "$program" "$SYSTEM/usr/sbin/${program##*/}"
  done
  cd "$SYSTEM"
  mkdir -p old
  pivot_root . old
  umount --lazy /old
  exec dockerd "$@"' sh "$@"
