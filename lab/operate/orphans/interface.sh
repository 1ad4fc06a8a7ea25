# shellcheck source-path=lab/operate/orphans
# Removes an orphaned network interface from this host: one end of a veth pair (veth(4)), or the tap
# interface of a virtual machine. In addition to the verbs of verbs.sh, the verb `owned` lists the
# marked interfaces (see owned.sh), and takes no variables.
#
# Variables:
#   NAME   the interface's name
#   OWNER  the owner mark (project/stack), which must match the interface's alias
. ../../../components/host/library/prelude.sh
. ../../../components/host/library/interfaces.sh

ours() {
  is_own_interface link show dev "${NAME:?}" type veth ||
    is_own_interface link show dev "$NAME" type tun
}

check() { :; }
up() { :; }
down() { if ours; then ip link delete dev "$NAME"; fi; }

owned() {
  local type interfaces
  # On a host without ip, no environment has created an interface.
  has_program ip || return 0
  for type in veth tun; do
    interfaces=$(print_interfaces link show type $type) || exit
    echo "$interfaces" | sed -n 's/^[0-9]*: \([^@:]*\)[@:].*\\ *alias \(.*\)/interface\t\1\t\2/p'
  done
}
