# Checks that this host can run virtual machines. Include prelude.sh and machines.sh before this
# file.

has_qemu() {
  [ "$(id -u)" -eq 0 ] || refuse "virtual machines need root, and this is $(id -un); run Pulumi as root, or use containers"
  [ "$(uname -m)" = x86_64 ] || refuse "virtual machines need an x86_64 host, and this is $(uname -m)"
  require_program "${QEMU:?}" qemu-system-x86
  require_program qemu-img qemu-utils
}
