# Predicts which subnets Docker will pick for docker0 and docker_gwbridge. Docker avoids subnets
# that are directly attached to the host, but knows nothing about machines behind a router. If a
# bridge's subnet covers the address of such a machine, the host can no longer reply to that
# machine. Routes are read from /proc, because a new host may not have the ip command.
#
# Variable:
#   PEERS  addresses of the other hosts that must stay reachable; may be empty

ROUTES=/proc/net/route

# awk code that reads /proc/net/route into the arrays device, start, size and is_attached, skipping
# default routes (/0 and /1). The file stores addresses in hexadecimal with the octets reversed.
# shellcheck disable=SC2016 # fields of awk
READ_ROUTES='
  function hex_digit(text, position) {
    return index("0123456789ABCDEF", substr(text, position, 1)) - 1
  }
  function from_hex(text, position, sum) {
    for (position = 7; position > 0; position -= 2)
      sum = sum * 256 + hex_digit(text, position) * 16 + hex_digit(text, position + 1)
    return sum
  }
  function from_dotted(address, octets) {
    split(address, octets, ".")
    return ((octets[1] * 256 + octets[2]) * 256 + octets[3]) * 256 + octets[4]
  }
  NR > 1 && from_hex($8) > 2 ^ 31 {
    route_count++
    device[route_count] = $1
    start[route_count] = from_hex($2)
    size[route_count] = 2 ^ 32 - from_hex($8)
    is_attached[route_count] = from_hex($3) == 0
  }'

# Prints a peer or SSH client address that docker0 or docker_gwbridge might cover. An address counts
# as safe once four free subnets come before it: Docker needs two, and may skip subnets that contain
# name servers.
print_endangered_address() {
  local subnets
  subnets=$(list_default_subnets) || return
  echo "$subnets" | awk '
    $2 == "free" { free_count++ }
    $2 ~ /^[0-9]/ && free_count < 4 { print $2; exit }'
}

# Prints the default subnets that overlap no route, and contain no peer or SSH client.
list_free_subnets() {
  local subnets
  subnets=$(list_default_subnets) || return
  echo "$subnets" | sed -n 's/ free$//p'
}

# Prints Docker's default subnets in the order in which Docker tries them, skipping subnets that
# overlap a directly attached network. Each subnet is followed by `free`, by `routed` if the subnet
# overlaps a route, or by a peer or SSH client address that lies in the subnet.
list_default_subnets() {
  local ssh_client
  ssh_client=$(print_ssh_client) || return
  awk -v needed="$ssh_client ${PEERS-}" "$READ_ROUTES"'
    function print_subnet(base, bits, first, end, use, route, peer, addresses, address) {
      first = from_dotted(base)
      end = first + 2 ^ (32 - bits)
      use = "free"
      for (route = 1; route <= route_count; route++) {
        if (start[route] >= end || start[route] + size[route] <= first) continue
        if (is_attached[route]) return
        use = "routed"
      }
      for (peer = split(needed, addresses, " "); peer > 0; peer--) {
        address = from_dotted(addresses[peer])
        if (address >= first && address < end) use = addresses[peer]
      }
      print base "/" bits, use
    }
    END {
      for (octet = 17; octet <= 31; octet++) print_subnet("172." octet ".0.0", 16)
      for (octet = 0; octet < 256; octet += 16) print_subnet("192.168." octet ".0", 20)
    }' "$ROUTES"
}

# Prints the client address of this SSH session, which is the workstation or a jump host. sudo
# removes SSH_CONNECTION from the environment, so the variable is read from the parent processes.
print_ssh_client() {
  local pid="$$" variables client
  while [ "${pid:-0}" -gt 1 ] && [ -r "/proc/$pid/status" ]; do
    # The kernel may hide the environment of a process, even from root.
    variables=$(tr '\0' '\n' 2>/dev/null <"/proc/$pid/environ") || variables=
    client=$(echo "$variables" | sed -n 's/^SSH_CONNECTION=\([0-9.]*\) .*/\1/p') || return
    if [ -n "$client" ]; then
      echo "$client"
      return
    fi
    pid=$(awk '$1 == "PPid:" { print $2 }' "/proc/$pid/status") || return
  done
}

# Prints "ADDRESS BRIDGE" for a peer whose traffic the host already routes into docker0 or
# docker_gwbridge.
print_hidden_peer() {
  [ -n "${PEERS-}" ] || return 0
  awk -v peers="$PEERS" "$READ_ROUTES"'
    function narrowest_route(address, route, offset, best) {
      best = 0
      for (route = 1; route <= route_count; route++) {
        offset = from_dotted(address) - start[route]
        if (offset < 0 || offset >= size[route]) continue
        if (!best || size[route] < size[best]) best = route
      }
      return best
    }
    END {
      for (peer = split(peers, addresses, " "); peer > 0; peer--) {
        bridge = device[narrowest_route(addresses[peer])]
        if (bridge !~ /^docker(0|_gwbridge)$/) continue
        print addresses[peer], bridge
        exit
      }
    }' "$ROUTES"
}
