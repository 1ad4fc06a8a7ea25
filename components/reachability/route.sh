# Prints "specific" if this network namespace has a route to an IPv4 address (the only argument)
# other than the default route, and "default" if not. Sends no packet. The script reads
# /proc/net/route, because the probe's image may lack ip(8).
set -eu
IFS=.
# shellcheck disable=SC2086 # splits the address into its four numbers
set -- $1
unset IFS

# The kernel prints addresses in the host's byte order, which is little-endian on amd64 and arm64.
address=$(($1 + 256 * ($2 + 256 * ($3 + 256 * $4))))

result=default
while read -r _ destination _ _ _ _ _ mask _; do
  case $mask in
  # Skip the header line of /proc/net/route, the default route, and the two /1 routes with which a
  # VPN overrides the default route.
  Mask | 00000000 | 00000080) continue ;;
  esac
  if [ $((address & 0x$mask)) -eq $((0x$destination)) ]; then
    result=specific
  fi
done </proc/net/route
echo "$result"
