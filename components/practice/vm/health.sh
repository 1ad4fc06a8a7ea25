# Determines the state of a virtual machine on this host. Include machines.sh before this file.
#
# Variables:
#   NAME  the VM's name

# machine_state: prints one of these states, followed by a description of the problem, if any:
#   running        QEMU runs, and the VM's interface is on the LAN's bridge
#   stopped        QEMU does not run, or the supervisor cannot start QEMU
#   unsupervised   QEMU runs, but the supervisor that would restart QEMU does not
#   disconnected   QEMU runs, but the VM's interface is missing or not on the LAN's bridge
#   damaged        the VM cannot start, because a file is missing or the disk is corrupt
machine_state() {
  damage=$(damage)
  if [ -n "$damage" ]; then
    echo "damaged $damage"
  elif [ -z "$(emulators)" ]; then
    if running; then echo "stopped QEMU does not start: $(tail -n 1 "$VMS/$NAME/qemu.log")"; else echo "stopped none of its processes is running"; fi
  elif ! running; then
    echo "unsupervised QEMU runs, and its supervisor does not"
  elif ! connected; then
    echo "disconnected its interface is gone or not on the bridge of its LAN"
  else
    echo running
  fi
}

# damage: prints which of the VM's files is missing, or how the disk is corrupt; prints nothing for
# an intact VM. The disk of a running VM cannot be checked, because QEMU holds unwritten data, so
# only the flag that QEMU sets on a corrupt disk is read. Leaked disk space, for example after a
# power cut, does not count as damage.
damage() {
  for each in disk.qcow2 disk.raw vmlinuz initrd arguments settings.tar; do
    if [ ! -s "$VMS/$NAME/$each" ]; then
      echo "$each is missing or empty"
      return
    fi
  done
  disk=$VMS/$NAME/disk.qcow2
  if [ -n "$(emulators)" ]; then
    if qemu-img info --force-share --output=json "$disk" 2>/dev/null | grep -q '"corrupt": true'; then
      echo "QEMU found its disk corrupt"
    fi
    return
  fi
  checked=0
  said=$(qemu-img check -q -f qcow2 "$disk" 2>&1) || checked=$?
  # Repairing a damaged VM erases its disk, so report only definite corruption. Ignore a qemu-img
  # check that did not run, or that failed for another reason.
  case "$checked $said" in
  2\ * | 1\ *"qcow2 format"* | 1\ *"qcow2 header"*) echo "its disk is corrupt: $(printf '%s\n' "$said" | grep . | head -n 1)" ;;
  esac
}

# connected: succeeds if QEMU has the VM's tap interface open and the interface is on the LAN's
# bridge. A tap interface has a carrier only while a process has it open.
connected() {
  read -r tap _ bridge _ <"$VMS/$NAME/lan" 2>/dev/null || return 1
  [ "$(cat "/sys/class/net/$tap/carrier" 2>/dev/null)" = 1 ] &&
    [ "$(basename "$(readlink "/sys/class/net/$tap/master")")" = "$bridge" ]
}
