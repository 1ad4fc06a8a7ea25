# shellcheck source-path=components/practice/vm
# Runs a virtual machine with QEMU on this host, attached to the bridge of a Docker network. A VM
# that exits is started again from its existing disk, and a VM whose settings change is restarted.
# In addition to the verbs of verbs.sh, the verb `owned` lists the marked VMs (see owned.sh), and
# takes no variables.
#
# Variables:
#   NAME            the VM's name
#   OWNER           the owner mark, as project/stack
#   DISK            the folder of the base disk, which disk.sh creates
#   DISK_MIB        the size of the VM's disk
#   MEMORY_MIB      the size of the VM's memory
#   CPUS            the number of virtual processors
#   NETWORK         the Docker network that serves as the LAN
#   TAP             the name of the VM's tap interface on the network's bridge
#   ADDRESS         the VM's IPv4 address
#   NODE_NAME       the VM's hostname
#   NEIGHBOURS      lines for the VM's /etc/hosts (hosts(5)); may be empty
#   HOST_KEY        the private host key of the VM's sshd
#   AUTHORIZED_KEY  the public SSH key that may log in to the VM
#   ACCELERATION    `kvm`, or `tcg` for software emulation
. ../../host/library/prelude.sh
. ../../host/library/interfaces.sh
. ../../host/library/owned.sh
. ./machines.sh
. ./qemu.sh
. ./health.sh
. ./supervisor.sh

TRANSLATED_MIB=256 # cache of translated code; default up to 1 GiB, in addition to the memory of the machine
# QEMU 7.2 may corrupt the CPU flags when it emulates the instruction cmpxchg16b, and the guest
# kernel's allocator then panics. This kernel parameter stops the kernel from using the instruction.
# User programs can still use cmpxchg16b.
NO_CMPXCHG16B=clearcpuid=cx16

SUBJECT="virtual machine ${NAME-}"

exists() { [ -e "$VMS/${NAME:?}" ] || [ -e "$UNIT_FILE" ] || [ -n "$(processes)" ]; }
inspect() { docker network inspect --format "$1" "${NETWORK:?}"; }

# owner_mark: prints the owner mark on the VM's folder, systemd unit and processes. If their marks
# differ, all marks are printed, separated by commas.
owner_mark() {
  local marks
  marks=$(list_owner_marks) || return
  join_owner_marks "$marks"
}

list_owner_marks() {
  local process
  if [ -e "$VMS/$NAME" ]; then print_folder_owner "$VMS/$NAME" || return; fi
  if [ -e "$UNIT_FILE" ]; then print_file_owner "$UNIT_FILE" || return; fi
  for process in $(processes); do
    tr '\0' '\n' <"/proc/$process/environ" 2>/dev/null | sed -n 's/^DOCKERNET_OWNER=//p'
  done
}

check() {
  local mark
  has_qemu
  [ -c /dev/net/tun ] || refuse "/dev/net/tun is missing on this host (modprobe tun)"
  bridge=$(bridge_of "${NETWORK:?}") || refuse "the engine does not know the network $NETWORK"
  ip link show "$bridge" >/dev/null 2>&1 ||
    refuse "this host has no bridge $bridge: the engine of network $NETWORK is on another host"
  if exists; then
    mark=$(owner_mark)
    must_own "$mark"
  fi
  if [ -e "/sys/class/net/${TAP:?}" ]; then
    mark=$(print_interface_owner link show dev "$TAP")
    must_own "$mark" "ip link delete $TAP" "interface $TAP"
  fi
  exists || [ -f "${DISK:?}/disk.raw" ] ||
    refuse "the disk in $DISK was removed from the cache; make it again: npx pulumi up --replace '**VmDisk**'"
}

# make_disk: creates the VM's disk on top of a hard link to, or a copy of, the base disk. The VM
# therefore keeps working if the cache is cleared.
make_disk() {
  for each in disk.raw vmlinuz initrd; do
    [ -f "$each" ] || ln "${DISK:?}/$each" "$each" 2>/dev/null || cp --sparse=always "$DISK/$each" "$each"
  done
  [ -f disk.qcow2 ] || qemu-img create -q -f qcow2 -F raw -b disk.raw disk.qcow2 "${DISK_MIB:?}M"
}

# make_settings: packs the hostname, network settings and SSH keys into an archive, which the VM
# unpacks into its file system at every boot (images/vm/init.sh).
make_settings() {
  rm -rf settings
  mkdir -p settings/etc/ssh
  printf '%s\n' "${NODE_NAME:?}" >settings/etc/hostname
  printf '%s %s' "$OWNER" "$NAME" | md5sum | cut -c 1-32 >settings/etc/machine-id # that of the image is the same for all
  printf '127.0.0.1 localhost\n%s %s\n%s' "${ADDRESS:?}" "$NODE_NAME" "${NEIGHBOURS-}" >settings/etc/hosts
  grep -v '^nameserver 127\.' /etc/resolv.conf >settings/etc/resolv.conf || :
  subnet=$(inspect '{{(index .IPAM.Config 0).Subnet}}')
  gateway=$(inspect '{{(index .IPAM.Config 0).Gateway}}')
  printf 'ADDRESS=%s/%s\nGATEWAY=%s\n' "$ADDRESS" "${subnet#*/}" "$gateway" >settings/etc/dockernet-lan
  printf '%s\n' "${AUTHORIZED_KEY:?}" >settings/etc/ssh/authorized_keys
  printf '%s' "${HOST_KEY:?}" >settings/etc/ssh/ssh_host_ed25519_key
  chmod 755 settings/etc settings/etc/ssh
  chmod 644 settings/etc/host* settings/etc/machine-id settings/etc/resolv.conf settings/etc/dockernet-lan settings/etc/ssh/authorized_keys
  tar -c --owner=0 --group=0 --numeric-owner --sort=name --mtime=@0 -f settings.new -C settings etc
  rm -r settings
}

# make_lan: writes the file `lan`, from which the supervisor creates the VM's tap interface. The
# host must have no address on this interface, because an address would be a route into the network.
make_lan() {
  bridge=$(bridge_of "$NETWORK")
  printf '%s %s %s %s\n' "${TAP:?}" "$NETWORK" "$bridge" "$OWNER" >lan
}

# arguments ACCELERATOR: prints QEMU's arguments, one per line. The VM's MAC address is derived from
# its IPv4 address in the same way as Docker does for containers.
arguments() {
  # shellcheck disable=SC2046,SC2183 # four words
  mac=$(printf '02:42:%02x:%02x:%02x:%02x' $(echo "$ADDRESS" | tr . ' '))
  kernel="console=ttyS0 panic=10 quiet net.ifnames=0 mitigations=off apparmor=0 audit=0 random.trust_cpu=on systemd.show_status=yes TERM=dumb SYSTEMD_COLORS=0"
  [ "$1" = kvm ] || kernel="$kernel $NO_CMPXCHG16B"
  cat <<END
-M
q35
-cpu
max
-accel
$1
-smp
${CPUS:?}
-m
${MEMORY_MIB:?}
-nodefaults
-no-user-config
-display
none
-kernel
$VMS/$NAME/vmlinuz
-initrd
$VMS/$NAME/initrd
-append
$kernel
-drive
file=$VMS/$NAME/disk.qcow2,if=virtio,format=qcow2,discard=unmap
-drive
file=$VMS/$NAME/settings.tar,if=virtio,format=raw,readonly=on
-netdev
tap,id=lan,ifname=$TAP,script=no,downscript=no
-device
virtio-net-pci,netdev=lan,mac=$mac
-device
virtio-rng-pci
-serial
file:$VMS/$NAME/console.log
END
}

# same_machine: succeeds if QEMU's arguments are unchanged, apart from clearcpuid=cx16. A restart is
# like a power cut, so a running VM is not restarted just to add that workaround.
same_machine() { [ "$(sed "s/ $NO_CMPXCHG16B//" arguments)" = "$(sed "s/ $NO_CMPXCHG16B//" arguments.new)" ]; }

# up: creates or updates the VM. The file with the owner mark is created first and removed last, so
# that the owner of a half-created VM is always known.
up() {
  [ ! -e "$VMS/$NAME/disk.qcow2" ] || existed
  umask 077
  mkdir -p "$VMS/$NAME"
  cd "$VMS/$NAME" || exit
  printf '%s\n' "${OWNER:?}" >owner
  make_disk
  make_settings
  make_lan
  case ${ACCELERATION:?} in
  kvm) arguments kvm ;;
  *) arguments tcg,thread=multi,tb-size=$TRANSLATED_MIB ;;
  esac >arguments.new
  if [ "$(machine_state)" = running ] && cmp -s settings.new settings.tar && same_machine; then
    rm settings.new
    mv arguments.new arguments
  else
    stop
    mv settings.new settings.tar
    mv arguments.new arguments
    start
  fi
}

down() {
  local mark
  if exists; then
    as_root
    mark=$(owner_mark)
    [ "$mark" = "${OWNER:?}" ] || return 0
    remove_unit
    stop
    rm_tap "$(cut -d ' ' -f 1 "$VMS/$NAME/lan" 2>/dev/null || :)"
    rm_tap "${TAP:-}"
    if [ -e "$VMS/$NAME" ]; then
      find "$VMS/$NAME" -mindepth 1 ! -name owner -delete
      rm -r "${VMS:?}/$NAME"
      rmdir "$VMS" 2>/dev/null || :
    fi
  fi
}

rm_tap() {
  if [ -n "$1" ] && is_own_interface link show dev "$1"; then ip link delete dev "$1"; fi
}

# owned: lists the VMs on this host with their owner marks. A VM whose folder was removed is still
# found, because its processes and its systemd unit also carry the mark.
owned() {
  local names mark
  names=$(list_machine_names) || exit
  names=$(echo "$names" | sort -u) || exit
  echo "$names" | while read -r NAME; do
    [ -n "$NAME" ] || continue
    UNIT_FILE=/etc/systemd/system/dockernet-vm-$NAME.service
    mark=$(owner_mark) || exit
    print_owned_object "virtual machine" "$NAME" "$mark"
  done || exit
  if [ "$(id -u)" -ne 0 ] && [ -d "$VMS" ]; then print_owned_object hidden "virtual machines" "$(id -un)"; fi
}

list_machine_names() {
  local path name commands
  for path in "$VMS"/*; do
    if [ -d "$path" ]; then echo "${path##*/}"; fi
  done
  for path in /etc/systemd/system/dockernet-vm-*.service; do
    [ -e "$path" ] || continue
    name=${path##*/dockernet-vm-}
    echo "${name%.service}"
  done
  # A host without pgrep has never run a VM. pgrep exits with 1 if no process matches.
  has_program pgrep || return 0
  commands=$(pgrep -af "^[^ ]*sh $VMS/[^/]*/supervise[.]sh|^$QEMU -name .* file=$VMS/[^/]*/disk[.]qcow2") ||
    [ "$?" -eq 1 ] || return
  echo "$commands" | sed -n "s,.*$VMS/\\([^/]*\\)/.*,\\1,p"
}
