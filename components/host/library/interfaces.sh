# Reads network interfaces, whose alias holds their owner mark. These functions tell a missing
# interface from a failure of ip(8).

# print_interfaces ARGUMENTS: prints a line for each interface that `ip ARGUMENTS` selects. Prints
# nothing if the interface or its namespace does not exist, and fails after any other error.
print_interfaces() {
  local answer
  if answer=$(ip -o "$@" 2>&1); then
    echo "$answer" | sed -n '/^[0-9]*: /p'
    return
  fi
  case $answer in
  Device*"does not exist"* | *"No such device") ;;
  "Cannot open network namespace"*"No such file or directory") ;;
  # The namespace's file is still in /var/run/netns, but no namespace is mounted on the file.
  "setting the network namespace"*"Invalid argument") ;;
  *)
    echo "ip $*: $answer" >&2
    return 1
    ;;
  esac
}

# print_interface_owner ARGUMENTS: prints the owner mark of the interface that `ip ARGUMENTS`
# selects, or nothing if there is no such interface or mark.
print_interface_owner() {
  local interface
  interface=$(print_interfaces "$@") || return
  echo "$interface" | sed -n 's/.*\\ *alias //p'
}

# is_own_interface ARGUMENTS: succeeds if the interface that `ip ARGUMENTS` selects has the owner
# mark OWNER. Exits the script if the mark cannot be read.
is_own_interface() {
  local mark
  mark=$(print_interface_owner "$@") || exit
  [ "$mark" = "${OWNER:?}" ]
}
