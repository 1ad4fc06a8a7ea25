# shellcheck source-path=components/network/scripts
# Creates a veth pair between two network namespaces (veth(4)). The two ends are called A and B.
#
# Variables:
#   A_NAMESPACE, B_NAMESPACE  the network namespace of each end
#   A_NAME, B_NAME            the interface name of each end
#   A_ADDRESS, B_ADDRESS      the IPv4 address of each end, with prefix length
#   NETWORK                   the subnet of both addresses
#   MTU                       the MTU of both ends, in bytes
#   OWNER                     the owner mark (project/stack), stored as the alias of both ends
. ../../host/library/prelude.sh
. ../../host/library/interfaces.sh

SUBJECT="veth pair ${A_NAME:?}, ${B_NAME:?}"

# exists NAMESPACE INTERFACE [FILTER...]: exits the script if the answer is unknown.
exists() {
  local namespace="$1" interface
  shift
  interface=$(print_interfaces -n "$namespace" link show dev "$@") || exit
  [ -n "$interface" ]
}

is_veth() { exists "$1" "$2" type veth; }

# has_peer NAMESPACE INTERFACE PEER_NAMESPACE PEER_INTERFACE
has_peer() {
  local linked_index peer_index
  linked_index=$(ip netns exec "$1" cat "/sys/class/net/$2/iflink") || exit
  peer_index=$(ip netns exec "$3" cat "/sys/class/net/$4/ifindex") || exit
  [ "$linked_index" = "$peer_index" ]
}

# connected: succeeds if both ends of the veth pair exist and are each other's peers.
connected() {
  is_veth "${A_NAMESPACE:?}" "$A_NAME" && is_veth "${B_NAMESPACE:?}" "$B_NAME" &&
    has_peer "$A_NAMESPACE" "$A_NAME" "$B_NAMESPACE" "$B_NAME" &&
    has_peer "$B_NAMESPACE" "$B_NAME" "$A_NAMESPACE" "$A_NAME"
}

# routes: prints the first host route, of any table and type, that overlaps the subnet NETWORK.
# Ignores default routes, and the routes 0.0.0.0/1 and 128.0.0.0/1 that act as a default route.
routes() {
  local within around
  within=$(ip -4 route show table all root "${NETWORK:?}") || return
  around=$(ip -4 route show table all match "$NETWORK") || return
  printf '%s\n' "$within" "$around" |
    grep -Ev '^((local|unreachable|blackhole|prohibit) )?(default|0\.0\.0\.0/1|128\.0\.0\.0/1) |^(broadcast|throw) |^$' |
    sort | sed -n '1s/ *$//p'
}

# address NAMESPACE INTERFACE ADDRESS: makes ADDRESS the interface's only IPv4 address, sets the MTU
# and the owner mark, and brings the interface up.
address() {
  has=$(ip -n "$1" -o -4 address show dev "$2" | awk '{ print $4 }')
  if [ "$has" != "$3" ]; then
    ip -n "$1" -4 address flush dev "$2"
    ip -n "$1" address add "$3" dev "$2"
  fi
  ip -n "$1" link set dev "$2" mtu "${MTU:?}" up alias "${OWNER:?}"
}

check() {
  as_root
  taken=$(routes)
  [ -z "$taken" ] ||
    refuse "$NETWORK overlaps a route of this host ($taken); replies to the host would come from another machine"
  # When updating a veth pair that is still connected, don't require the owner mark (project/stack)
  # on its ends. Earlier releases copied the mark from the namespaces, so the ends of an older pair
  # may have no mark.
  if connected && [ "${VERB-}" = update ]; then return; fi
  free "$A_NAMESPACE" "$A_NAME"
  free "$B_NAMESPACE" "$B_NAME"
}

# free NAMESPACE INTERFACE: fails if the interface exists and is not an end of this veth pair. An
# end must have this environment's owner mark and be connected to the other end. During an update
# only the mark is required, because the other end may have been moved or renamed.
free() {
  local mark=
  exists "$1" "$2" || return 0
  if [ "${VERB-}" = update ] || connected; then
    mark=$(print_interface_owner -n "$1" link show dev "$2")
  fi
  must_own "$mark" "ip -n $1 link delete $2" "interface $2 in namespace $1"
}

up() {
  if ! connected; then
    down
    ip link add "$A_NAME" netns "$A_NAMESPACE" type veth peer name "$B_NAME" netns "$B_NAMESPACE"
    made=yes
  fi
  address "$A_NAMESPACE" "$A_NAME" "${A_ADDRESS:?}"
  address "$B_NAMESPACE" "$B_NAME" "${B_ADDRESS:?}"
}

# end_holds NAMESPACE INTERFACE ADDRESS: reports drift if one end of the pair is missing or down, or
# has the wrong MTU or address.
end_holds() {
  [ -e "/var/run/netns/$1" ] || drifted "its namespace $1 is missing"
  links=$(ip -n "$1" -o link show)
  link=$(echo "$links" | grep -F ": $2@") || drifted "$2 is missing in the namespace $1"
  case $link in *,UP[,\>]*) ;; *) drifted "$2 is down" ;; esac
  case $link in *" mtu ${MTU:?} "*) ;; *) drifted "$2 has the wrong MTU, expected $MTU" ;; esac
  addresses=$(ip -n "$1" -o -4 address show dev "$2")
  has=$(echo "$addresses" | awk '{ print $4 }' | paste -sd ' ' -)
  [ "$has" = "$3" ] || drifted "$2 has ${has:-no address}, expected $3"
}

holds() {
  as_root
  end_holds "${A_NAMESPACE:?}" "$A_NAME" "${A_ADDRESS:?}"
  end_holds "${B_NAMESPACE:?}" "$B_NAME" "${B_ADDRESS:?}"
}

# remove NAMESPACE INTERFACE: deletes one end of the veth pair, which also deletes the other end.
# Succeeds if the pair disappears meanwhile because its namespace is being deleted.
remove() {
  is_veth "$1" "$2" || return 0
  [ "${made:-}" = yes ] || is_own_interface -n "$1" link show dev "$2" || return 0
  ip -n "$1" link delete dev "$2" || ! is_veth "$1" "$2"
}

down() {
  as_root
  remove "${A_NAMESPACE:?}" "${A_NAME:?}"
  remove "${B_NAMESPACE:?}" "${B_NAME:?}"
}
