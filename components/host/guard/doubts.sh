# Finds the doubts: the reasons why the guard might cut traffic that flows today. Each function
# named list_*_doubts only reads, prints one doubt per line, and fails if it cannot tell.
# guard.sh describes the variables.

# Prints what the host lacks for the guard. The other functions work only if this prints nothing.
list_host_doubts() {
  local program messages address
  for program in ip ss flock $FIREWALL_PROGRAMS; do
    has_program "$program" || echo "the program $program is missing; install it"
  done
  for program in $FIREWALL_PROGRAMS; do
    messages=$("$program" --wait -S 2>&1) ||
      echo "$program cannot list the host's rules: ${messages##*"$NEWLINE"}"
  done
  for address in ${ADDRESSES:?}; do
    has_address "$address" || echo "no interface has the address $address"
  done
}

# list_other_software_doubts PORTS: prints the software besides Docker that uses one of the ports.
list_other_software_doubts() {
  local port interfaces
  for port in $1; do
    list_listener_doubts "$port" || return
  done
  # The socket of a VXLAN interface belongs to no process, so ss does not name its user.
  interfaces=$(list_vxlan_interfaces) || return
  for port in $1; do
    list_vxlan_doubts "$port" "$interfaces" || return
  done
}

# list_listener_doubts PORT: ignores sockets on the loopback, whose packets the guard admits.
list_listener_doubts() {
  local sockets
  sockets=$(ss -H -lnp "--${1%/*}" "sport = :${1#*/}") || return
  echo "$sockets" | awk -v port="$1" '
    $4 ~ /^(127\.|\[::1\])/ { next }
    split($0, part, "\"") > 1 && part[2] != "dockerd" {
      print "the program " part[2] " listens on " port "; give that program another port"
    }'
}

# A VXLAN interface that has moved into a named namespace leaves its socket on the host.
list_vxlan_interfaces() {
  local namespace interfaces
  ip -d -o link show type vxlan || return
  for namespace in /run/netns/*; do
    # The folder may be empty, or have a stale file that is no namespace any more.
    interfaces=$(nsenter --net="$namespace" ip -d -o link show type vxlan 2>/dev/null) || continue
    select_lines "$interfaces" link-netns || return
  done
}

# list_vxlan_doubts PORT INTERFACES: Docker names its own interfaces vx-VNI-ID until they move into
# a namespace under /run/docker.
list_vxlan_doubts() {
  echo "$2" | awk -v port="$1" -v setting=" dstport ${1#udp/} " '
    index($0, setting) && $2 !~ /^vx-[0-9a-f]+-[0-9a-z]+[:@]/ {
      sub(/[:@].*/, "", $2)
      print "the VXLAN interface " $2 " uses " port "; give that interface another port"
    }'
}

# list_member_doubts ADDRESSES: prints the members whose packets the guard would drop.
list_member_doubts() {
  local own_devices other_members member device
  own_devices=$(list_own_devices) || return
  other_members=$(list_other_hosts "$1") || return
  for member in $other_members; do
    if ! is_admitted "$member"; then
      echo "the member $member is not declared; declare that host, list its address in peers, or remove the member from the cluster"
      continue
    fi
    device=$(print_route_field "$member" dev) || return
    if [ -n "$device" ] && ! has_line "$own_devices" "$device"; then
      echo "the member $member is reached through $device, which lacks the address ${ADDRESSES%% *}; use addresses of one network"
    fi
  done
}

# A host with a floating address sends from its primary address, which the other hosts would drop.
list_source_doubts() {
  local other_members member source_address
  other_members=$(list_other_hosts "${MEMBERS?}") || return
  for member in $other_members; do
    source_address=$(print_route_field "$member" src) || return
    if [ -n "$source_address" ] && ! is_admitted "$source_address"; then
      echo "this host reaches $member from $source_address; make $source_address its address in the cluster, or list that address in peers"
    fi
  done
}

# Prints the interfaces that have this host's addresses in the cluster.
list_own_devices() {
  local address assignments
  for address in $ADDRESSES; do
    assignments=$(ip -o -4 address show to "$address") || return
    echo "$assignments" | awk '{ print $2 }' || return
  done
}

# list_other_hosts ADDRESSES: prints the addresses that are not this host's, each of them once.
list_other_hosts() {
  local address other_addresses=
  for address in $1; do
    [ "$address" != 0.0.0.0 ] || continue # A manager may list itself as 0.0.0.0.
    has_address "$address" || other_addresses="$other_addresses$address$NEWLINE"
  done
  printf %s "$other_addresses" | sort -u
}

# is_admitted ADDRESS [LINES]: succeeds if LINES, by default ADMITTED, let the address use the ports
# at every one of this host's cluster addresses. Exits if awk fails.
is_admitted() {
  local closed_destinations
  closed_destinations=$(echo "${2-$ADMITTED}" | awk -v address="$1" -v own="${ADDRESSES:?}" '
    function number(text, octet) {
      split(text, octet, ".")
      return ((octet[1] * 256 + octet[2]) * 256 + octet[3]) * 256 + octet[4]
    }
    NF {
      split($1, subnet, "/")
      size = 2 ^ (32 - subnet[2])
      is_ipv4 = address ~ /^[0-9.]+$/
      matches[$2] += is_ipv4 && int(number(address) / size) == int(number(subnet[1]) / size)
    }
    END {
      for (at = split(own, destinations, " "); at > 0; at--)
        if (!matches[destinations[at]]) print destinations[at]
    }') || exit
  [ -z "$closed_destinations" ]
}

# print_route_field ADDRESS FIELD: prints a field of the route to an address, such as dev. Prints
# nothing if the kernel answers that it has no usable route.
print_route_field() {
  local answer
  if answer=$(ip -o route get "$1" 2>&1); then
    echo "$answer" | sed -n "s/.* $2 \\([^ ]*\\).*/\\1/p"
  elif ! contains "$answer" "RTNETLINK answers"; then
    echo "$answer" >&2
    return 1
  fi
}
