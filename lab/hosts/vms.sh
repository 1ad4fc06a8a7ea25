# shellcheck source-path=lab/hosts
# The `vms` function prints whether this host can run virtual machines, as `KEY VALUE` lines:
#   vm.missing  a required package that is not installed
#   vm.machine  the host's CPU architecture
#   vm.kvm      `works`, `broken`, `missing`, or `untried` if no kernel image or no QEMU is
#               available to test KVM with
#   vm.disk     the free space for VM disks, in KiB
# The script changes nothing on the host and takes no variables.
. ../../components/practice/vm/machines.sh
. ../../components/practice/vm/kvm.sh

kvm() {
  if [ ! -w /dev/kvm ]; then
    echo missing
    return
  fi
  for kernel in "$(vm_cache)"/*/vmlinuz /boot/vmlinuz-*; do
    if [ -r "$kernel" ] && command -v "$QEMU" >/dev/null; then
      if has_kvm "$kernel"; then echo works; else echo broken; fi
      return
    fi
  done
  echo untried
}

vms() {
  command -v "$QEMU" >/dev/null || echo "vm.missing qemu-system-x86"
  command -v qemu-img >/dev/null || echo "vm.missing qemu-utils"
  command -v mke2fs >/dev/null || echo "vm.missing e2fsprogs"
  echo "vm.machine $(uname -m)"
  echo "vm.kvm $(kvm)"
  df -Pk /var/lib | awk 'NR == 2 { print "vm.disk", $4 }'
}
