# shellcheck shell=sh
# Finds the reasons why the guard might cut traffic that flows today. Each function named *_doubts
# only reads, and prints one reason per line. guard.sh describes the variables.

host_doubts() {
  for program in ip ss flock $(firewall_programs); do
    has_program "$program" || echo "the program $program is missing; install it"
  done
  for program in $(firewall_programs); do
    said=$("$program" --wait -S 2>&1) || echo "$program cannot list the host's rules: $(echo "$said" | tail -n 1)"
  done
  for address in ${ADDRESSES:?}; do
    has_address "$address" || echo "no interface has the address $address"
  done
}

other_software_doubts() {
  for port in ${PORTS:?}; do
    sockets=$(ss -H -lnp "--${port%/*}" "sport = :${port#*/}") || return
    echo "$sockets" | awk -v port="$port" '$4 !~ /^(127\.|\[::1\])/ && split($0, part, "\"") > 1 && part[2] != "dockerd" {
      print "the program " part[2] " listens on " port "; give that program another port" }'
  done
  # The socket of a VXLAN interface belongs to no process. Docker names its interfaces vx-VNI-ID
  # until they move into a namespace under /run/docker.
  tunnels=$(ip -d -o link show type vxlan && moved_tunnels) || return
  for port in $PORTS; do
    echo "$tunnels" | awk -v port="$port" -v wanted=" dstport ${port#udp/} " 'index($0, wanted) && $2 !~ /^vx-[0-9a-f]+-[0-9a-z]+[:@]/ {
      sub(/[:@].*/, "", $2); print "the VXLAN interface " $2 " uses " port "; give that interface another port" }'
  done
}

# A VXLAN interface that has moved into a named namespace leaves its socket on the host.
moved_tunnels() {
  for namespace in /run/netns/*; do
    nsenter --net="$namespace" ip -d -o link show type vxlan 2>/dev/null | grep link-netns || :
  done
}

# others_among ADDRESSES: prints the addresses of other hosts. A manager may list itself as 0.0.0.0.
others_among() {
  for address in $1; do
    [ "$address" = 0.0.0.0 ] || has_address "$address" || echo "$address"
  done | sort -u
}

# Succeeds if an address may use the ports at every one of this host's cluster addresses.
is_admitted() {
  echo "${ADMITTED:?}" | awk -v address="$1" '
    function number(text, octet) { split(text, octet, "."); return ((octet[1] * 256 + octet[2]) * 256 + octet[3]) * 256 + octet[4] }
    {
      split($1, block, "/"); size = 2 ^ (32 - block[2])
      matches[$2] += address ~ /^[0-9.]+$/ && int(number(address) / size) == int(number(block[1]) / size)
    }
    END { for (destination in matches) if (!matches[destination]) exit 1 }'
}

# route_field ADDRESS WORD: prints a field of the route to an address; nothing without a route.
route_field() { ip -o route get "$1" 2>/dev/null | sed -n "s/.* $2 \\([^ ]*\\).*/\\1/p"; }

# member_doubts ADDRESSES
member_doubts() {
  own_devices=$(for address in $ADDRESSES; do ip -o -4 address show to "$address"; done | awk '{ print $2 }')
  for member in $(others_among "$1"); do
    is_admitted "$member" || echo "the member $member is not declared; declare that host, or list its address in peers"
    device=$(route_field "$member" dev)
    if [ -n "$device" ] && ! echo "$own_devices" | grep -Fqx "$device"; then
      echo "the member $member is reached through $device, which lacks the address ${ADDRESSES%% *}; use addresses of one network"
    fi
  done
}

# A host with a floating address sends from its primary address, which the other hosts would drop.
source_doubts() {
  for member in $(others_among "${MEMBERS?}"); do
    source=$(route_field "$member" src)
    [ -z "$source" ] || is_admitted "$source" ||
      echo "this host reaches $member from $source; make $source its address in the cluster"
  done
}
