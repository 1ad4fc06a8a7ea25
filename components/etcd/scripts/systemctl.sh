# Reads the state of systemd's units. `systemctl is-active` is of no use for this, because it fails
# alike for an inactive unit and for a systemd that does not answer.

is_booted_with_systemd() { [ -d /run/systemd/system ]; }

# print_unit_property UNIT PROPERTY: prints nothing on a host without systemd. Fails if systemd runs
# and does not answer.
print_unit_property() {
  if systemctl show -p "$2" --value "$1" 2>/dev/null; then return 0; fi
  is_booted_with_systemd || return 0
  refuse "cannot tell the state of $1; systemctl show $1 says why" 3
}
