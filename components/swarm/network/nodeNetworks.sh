# shellcheck source-path=components/swarm/network
# Lists the networks of a swarm's nodes, and finds a subnet that is clear of them. A container on an
# overlay cannot reach a machine whose address is in the overlay's subnet, and Swarm allocates
# subnets without a look at the nodes' routes. A script must also include prelude.sh.
#
# Variable:
#   NODE_NETWORKS  the nodes' networks, as the program has read them; may be empty
. ../../host/library/engineObjects.sh
. ../../host/docker/subnets.sh

# Prints this host's routes and addresses in CIDR notation. A route without an interface only
# discards packets, and so leads to no machine.
list_host_networks() {
  local addresses
  awk "$READ_ROUTES$SUBNET_FUNCTIONS"'
    END {
      for (route = 1; route <= route_count; route++)
        if (device[route] != "*") print to_cidr(start[route], size[route])
    }' "$ROUTES" || return
  addresses=$(dockernet_list_addresses) || return
  echo "$addresses" | awk 'NF && !/^127\./ { print $1 "/32" }'
}

# Prints the address of each node in CIDR notation, also of the nodes that the program does not
# know. Works only on a manager.
list_node_addresses() {
  local node_ids
  node_ids=$(ask_engine node ls --quiet) || exit
  inspect_objects node "$node_ids" '{{with .Status.Addr}}{{.}}/32{{end}}'
}

# Prints a line `NAME SUBNET` for each network of the swarm. Works only on a manager.
list_overlay_subnets() {
  local network_ids
  network_ids=$(ask_engine network ls --quiet --no-trunc --filter scope=swarm) || exit
  inspect_objects network "$network_ids" '{{.Name}}{{range .IPAM.Config}} {{.Subnet}}{{end}}'
}

# is_clear_of RANGES NETWORKS: succeeds if no range overlaps a network. Exits the script if awk
# fails.
is_clear_of() {
  local range subnet
  for range in $1; do
    subnet=$(print_clear_subnet "${range#*/}" "$range" "$2") || exit
    [ -n "$subnet" ] || return 1
  done
}

# print_clear_subnet PREFIX_LENGTH RANGES NETWORKS: prints the first subnet of that length in RANGES
# that overlaps none of NETWORKS, or nothing. Words that are no IPv4 subnets are ignored.
print_clear_subnet() {
  awk "$READ_ROUTES$SUBNET_FUNCTIONS"'
    function is_clear(first, end, other) {
      for (other = 1; other <= network_count; other++)
        if (network_start[other] < end && network_end[other] > first) return 0
      return 1
    }
    BEGIN {
      step = 2 ^ (32 - ARGV[1])
      for (word = split(ARGV[3], words); word > 0; word--) {
        if (words[word] !~ /^[0-9.]+\/[0-9]+$/) continue
        network_start[++network_count] = start_of(words[word])
        network_end[network_count] = start_of(words[word]) + size_of(words[word])
      }
      range_count = split(ARGV[2], ranges)
      for (range = 1; range <= range_count; range++) {
        range_end = start_of(ranges[range]) + size_of(ranges[range])
        for (first = start_of(ranges[range]); first + step <= range_end; first += step)
          if (is_clear(first, first + step)) { print to_cidr(first, step); exit }
      }
      exit
    }' "$1" "$2" "$3"
}

# awk functions for subnets in CIDR notation. They need from_dotted of READ_ROUTES.
SUBNET_FUNCTIONS='
  function size_of(cidr) { return 2 ^ (32 - substr(cidr, index(cidr, "/") + 1)) }
  function start_of(cidr) {
    return int(from_dotted(substr(cidr, 1, index(cidr, "/") - 1)) / size_of(cidr)) * size_of(cidr)
  }
  function to_cidr(first, count, bits) {
    for (bits = 32; count > 1; count /= 2) bits--
    return int(first / 2 ^ 24) "." int(first / 2 ^ 16) % 256 "." int(first / 256) % 256 "." \
      first % 256 "/" bits
  }'
