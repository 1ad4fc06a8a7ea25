# shellcheck shell=sh
# Removes an orphaned network interface from this host: one end of a veth pair (veth(4)), or the tap
# interface of a virtual machine. In addition to the verbs of verbs.sh, the verb `owned` lists the
# marked interfaces (see owned.sh), and takes no variables.
#
# Variables:
#   NAME   the interface's name
#   OWNER  the owner mark (project/stack), which must match the interface's alias
# shellcheck source=components/host-script/prelude.sh
. ../../../components/host-script/prelude.sh

ours() {
  for type in veth tun; do
    if [ "$(alias_of link show dev "${NAME:?}" type $type)" = "${OWNER:?}" ]; then return; fi
  done
  return 1
}

check() { :; }
up() { :; }
down() { if ours; then ip link delete dev "$NAME"; fi; }

owned() {
  for type in veth tun; do
    ip -o link show type $type 2>/dev/null |
      sed -n 's/^[0-9]*: \([^@:]*\)[@:].*\\ *alias \(.*\)/interface\t\1\t\2/p'
  done
}
