# Prints this host's IPv4 addresses, one per line. A new host may lack the ip command.
dockernet_list_addresses() {
  awk '/32 host LOCAL/ { print address } { address = $2 }' /proc/net/fib_trie
}
