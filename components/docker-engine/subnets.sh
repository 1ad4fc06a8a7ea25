# shellcheck shell=sh
# Predicts which subnets Docker will pick for docker0 and docker_gwbridge. Docker avoids subnets
# that are directly attached to the host, but knows nothing about machines behind a router. If a
# bridge's subnet covers the address of such a machine, the host can no longer reply to that
# machine. Routes are read from /proc, because a new host may not have the ip command.
#
# Variable:
#   PEERS  addresses of the other hosts that must stay reachable; may be empty

ROUTES=/proc/net/route

# Prints the client address of this SSH session, which is the workstation or a jump host. sudo
# removes SSH_CONNECTION from the environment, so the variable is read from the parent processes.
ssh_client() (
  pid=$$
  while [ "${pid:-0}" -gt 1 ]; do
    tr '\0' '\n' 2>/dev/null <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=\([0-9.]*\) .*/\1/p' | grep . && break
    pid=$(awk '$1 == "PPid:" { print $2 }' "/proc/$pid/status" 2>/dev/null) || break
  done
)

# awk code that parses /proc/net/route, skipping default routes (/0 and /1). The file stores
# addresses in hexadecimal with the octets reversed.
# shellcheck disable=SC2016 # fields of awk
READ_ROUTES='
  function digit(text, at) { return index("0123456789ABCDEF", substr(text, at, 1)) - 1 }
  function from_hex(text, at, sum) { for (at = 7; at > 0; at -= 2) sum = sum * 256 + digit(text, at) * 16 + digit(text, at + 1); return sum }
  function number(address, octet) { split(address, octet, "."); return ((octet[1] * 256 + octet[2]) * 256 + octet[3]) * 256 + octet[4] }
  NR > 1 && from_hex($8) > 2 ^ 31 {
    device[++routes] = $1; start[routes] = from_hex($2); size[routes] = 2 ^ 32 - from_hex($8); is_link[routes] = from_hex($3) == 0
  }'

# Prints Docker's default subnets in the order in which Docker tries them, skipping subnets that
# overlap a directly attached network. Each subnet is followed by `free`, by `routed` if the subnet
# overlaps a route, or by a peer or SSH client address that lies in the subnet.
default_subnets() {
  awk -v needed="$(ssh_client) ${PEERS-}" "$READ_ROUTES"'
    function judge(base, bits, first, end, use, each, address) {
      first = number(base); end = first + 2 ^ (32 - bits); use = "free"
      for (each = 1; each <= routes; each++) {
        if (start[each] >= end || start[each] + size[each] <= first) continue
        if (is_link[each]) return
        use = "routed"
      }
      for (each = split(needed, address, " "); each > 0; each--) {
        if (number(address[each]) >= first && number(address[each]) < end) use = address[each]
      }
      print base "/" bits, use
    }
    END {
      for (n = 17; n <= 31; n++) judge("172." n ".0.0", 16)
      for (n = 0; n < 256; n += 16) judge("192.168." n ".0", 20)
    }' "$ROUTES"
}

# Prints a peer or SSH client address that docker0 or docker_gwbridge might cover. An address counts
# as safe once four free subnets come before it: Docker needs two, and may skip subnets that contain
# name servers.
endangered_address() { default_subnets | awk '$2 == "free" { free++ } $2 ~ /^[0-9]/ && free < 4 && !told++ { print $2 }'; }

free_subnets() { default_subnets | sed -n 's/ free$//p'; }

# Prints "ADDRESS BRIDGE" for a peer whose traffic the host already routes into docker0 or
# docker_gwbridge.
hidden_peer() {
  [ -n "${PEERS-}" ] || return 0
  awk -v peers="$PEERS" "$READ_ROUTES"'
    END {
      for (peer = split(peers, address, " "); peer > 0; peer--) {
        best = 0
        for (each = 1; each <= routes; each++) {
          offset = number(address[peer]) - start[each]
          if (offset >= 0 && offset < size[each] && (!best || size[each] < size[best])) best = each
        }
        if (device[best] ~ /^docker(0|_gwbridge)$/) { print address[peer], device[best]; exit }
      }
    }' "$ROUTES"
}
