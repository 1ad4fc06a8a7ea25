# shellcheck source-path=components/network/scripts
# Creates a network namespace with its loopback interface up (ip-netns(8)). The owner mark is stored
# as the alias of the loopback interface, so the mark lasts exactly as long as the namespace.
#
# In addition to the verbs of verbs.sh, the verb `owned` lists the marked namespaces (see owned.sh).
# `owned` takes no variables, and prints a `hidden` line if there are namespaces that only root can
# inspect.
#
# Variables:
#   NAME   the namespace's name
#   OWNER  the owner mark, as project/stack
. ../../host/library/prelude.sh
. ../../host/library/interfaces.sh
. ../../host/library/owned.sh

SUBJECT="network namespace ${NAME-}"

exists() { [ -e "/var/run/netns/${NAME:?}" ]; }

check() {
  local mark
  as_root
  require_program ip iproute2
  exists || return 0
  mark=$(print_interface_owner -n "$NAME" link show dev lo)
  must_own "$mark" "ip netns delete $NAME"
}

up() {
  if ! exists; then
    ip netns add "$NAME"
    made=yes
  fi
  ip -n "$NAME" link set dev lo up alias "$OWNER"
  ip -n "$NAME" address replace 127.0.0.1/8 dev lo
}

holds() {
  check
  exists || drifted "it is missing"
  loopback=$(ip -n "$NAME" -4 address show dev lo up)
  case $loopback in *" 127.0.0.1/8 "*) ;; *) drifted "its loopback is down, or has lost its address" ;; esac
}

down() {
  exists || return 0
  as_root
  if [ "${made:-}" = yes ] || is_own_interface -n "$NAME" link show dev lo; then
    ip netns delete "$NAME"
  fi
}

owned() {
  local user_id path mark
  user_id=$(id -u) || exit
  for path in /var/run/netns/*; do
    [ -e "$path" ] || continue
    if [ "$user_id" -ne 0 ]; then
      print_owned_object hidden "network namespaces" "$(id -un)"
      return
    fi
    mark=$(print_interface_owner -n "${path##*/}" link show dev lo) || exit
    print_owned_object namespace "${path##*/}" "$mark"
  done
}
