# Finds the files and processes of this host's virtual machines.
#
# Variables:
#   NAME  the VM's name

QEMU=qemu-system-x86_64
VMS=/var/lib/dockernet-vms # a folder for each, which only root may read

# vm_cache: prints the folder of the base disks, inside the cache that toolchain/cache.ts defines.
vm_cache() { echo "${DOCKERNET_CACHE:-${XDG_CACHE_HOME:-${HOME:-/root}/.cache}/dockernet}/vm"; }

# folder_pattern: prints the VM's folder as a regular expression. A VM's name may contain a `.`,
# which is escaped so that it matches only a dot.
folder_pattern() { printf '%s' "$VMS/$NAME" | sed 's/[.]/[.]/g'; }

supervisors() { pgrep -f "^[^ ]*sh $(folder_pattern)/supervise[.]sh" || :; }
emulators() { pgrep -f "^$QEMU -name .* file=$(folder_pattern)/disk[.]qcow2" || :; }

# processes: prints the process ids of the VM's supervisor, and then of QEMU.
processes() {
  supervisors
  emulators
}

# running: succeeds if the VM's supervisor runs, even if QEMU is just being restarted.
running() { [ -n "$(supervisors)" ]; }
