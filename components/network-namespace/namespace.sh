# shellcheck shell=sh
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh

SUBJECT="network namespace ${NAME-}"

exists() { [ -e "/var/run/netns/${NAME:?}" ]; }
owner_mark() { alias_of -n "$NAME" link show dev lo; }

check() {
  as_root
  require_program ip iproute2
  if exists; then must_own "$(owner_mark)" "ip netns delete $NAME"; fi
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
  if exists; then
    as_root
    if [ "${made:-}" = yes ] || [ "$(owner_mark)" = "${OWNER:?}" ]; then ip netns delete "$NAME"; fi
  fi
}

owned() {
  for path in /var/run/netns/*; do
    print_owned_object namespace "${path##*/}" "$(alias_of -n "${path##*/}" link show dev lo)"
  done
  if [ "$(id -u)" -ne 0 ] && [ -n "$(ls /var/run/netns 2>/dev/null)" ]; then print_owned_object hidden "network namespaces" "$(id -un)"; fi
}
