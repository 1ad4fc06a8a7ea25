# Builds the test network for `lab explain`: containers and namespaces that dockernet did not
# create. The script runs in a world, which is an isolated engine from world.sh. The world's default
# route ends in the namespace wan, so no probe leaves this machine.
#
#   app, db --- front 172.30.1.0/24 --- host --- 192.0.2.0/24 --- wan
#   left --- router --- right
#
# Variables:
#   IMAGE     an image that contains BusyBox
#   WAIT_SEC  optional timeout of `connects` in a container, default 3

# shellcheck source=test/support/explain/server.sh
. test/support/explain/server.sh

# start NAME NETWORK LISTEN [OPTION...]: starts a container, replacing any container named NAME.
# LISTEN is the [ADDRESS:]PORT of the container's web server, or - for no server.
start() {
  name=$1 network=$2 program="httpd -p $3; exec sleep 9999"
  [ "$3" != - ] || program="exec sleep 9999"
  shift 3
  case $* in *--dns*) ;; *) set -- --dns 192.0.2.2 "$@" ;; esac
  # Filter by the exact name, because `docker rm db` would also match a container whose id starts
  # with db.
  docker ps --all --quiet --filter "name=^/$name\$" | xargs -r docker rm --force >/dev/null
  case $* in *--dns-search*) ;; *) set -- --dns-search . "$@" ;; esac
  docker run --detach --name "$name" --network "$network" "$@" "${IMAGE:?}" sh -c "$program" >/dev/null
}

# with_mac ARGS: runs `start` for a container with --mac-address. The CLI of Docker 25 or newer
# refuses that option for an older engine, so prefer the CLI from the engine's package in /usr/bin.
with_mac() (
  PATH=/usr/bin:$PATH
  start "$@"
)

inside() {
  pid=$(docker inspect --format '{{.State.Pid}}' "$1")
  shift
  nsenter --net --target "$pid" "$@"
}

# beside NAME OWNER LISTEN: starts a container that shares the network namespace of container OWNER.
beside() {
  docker rm --force "$1" >/dev/null 2>&1
  docker run --detach --name "$1" --network "container:$2" "$IMAGE" sh -c "httpd -p $3; exec sleep 9999" >/dev/null
}

# service PROJECT SERVICE NAME NETWORK LISTEN [OPTION...]: starts a container with the labels and
# the network alias that Compose gives a service.
service() {
  project=$1 alias=$2
  shift 2
  start "$@" --label "com.docker.compose.project=$project" --label "com.docker.compose.service=$alias" --network-alias "$alias"
}

# serve CONTAINER KIND PORT: starts a server from peer.ts in the container's network namespace, for
# the kinds of server that BusyBox lacks.
serve() {
  inside "$1" setsid --fork node test/support/explain/peer.ts "$2" "$3" >/dev/null 2>&1 </dev/null
  until inside "$1" ss -Hlntu "sport = $3" | grep -q .; do sleep 0.1; done
}

# connects FROM NAME:PORT: succeeds if a real client can connect. FROM is a container's name, the
# word host, or a source address in the namespace wan.
connects() {
  case $1 in
  host) node test/support/explain/peer.ts connect "$2" ;;
  [0-9]*) ip netns exec wan node test/support/explain/peer.ts connect "$2" "$1" ;;
  *) docker exec "$1" timeout "${WAIT_SEC:-3}" nc "${2%:*}" "${2##*:}" ;;
  esac
}

# start_site LISTEN [OPTION...]: starts the container site on the network site, with the page "site".
# The variable PUBLISH may replace the published port 8090.
start_site() {
  start site site "$@" --ip 172.30.6.20 --publish "${PUBLISH:-8090:80}"
  docker exec site sh -c 'echo site >/index.html'
  ip neigh flush dev site0
}

# page_of FROM ADDRESS:PORT: prints the page that a real client gets, if any. FROM is as for
# `connects`.
page_of() {
  case $1 in
  host) node test/support/explain/peer.ts page "$2" ;;
  [0-9]*) ip netns exec wan node test/support/explain/peer.ts page "$2" "$1" ;;
  *) inside "$1" node test/support/explain/peer.ts page "$2" ;;
  esac
}

# start_steady_client ADDRESS:PORT: starts a UDP client in the namespace wan that keeps sending.
start_steady_client() {
  setsid ip netns exec wan node test/support/explain/peer.ts steady "$1" >>/run/steady.log 2>&1 </dev/null &
  echo $! >/run/steady.pid
  until steady_client_gets_replies; do :; done
}

steady_client_gets_replies() {
  : >/run/steady.log
  sleep 2
  grep -q reply /run/steady.log
}

stop_steady_client() { kill "$(cat /run/steady.pid)"; }

# narrow_uplink: lowers the uplink's MTU to 1400, and starts the download server 198.51.100.34
# behind the namespace wan. wan drops its ICMP "fragmentation needed" errors, so the server never
# learns the MTU.
narrow_uplink() {
  ip link set uplink mtu 1400
  ip -n wan link set eth0 mtu 1400
  [ ! -e /run/netns/far ] || return 0
  ip netns add far
  ip -n far link add eth0 up type veth peer name to-far netns wan
  ip -n far address add 198.51.100.34/28 dev eth0
  ip -n wan address add 198.51.100.33/28 dev to-far
  ip -n wan link set to-far up
  ip -n far route add default via 198.51.100.33
  ip netns exec wan sysctl -qw net.ipv4.ip_forward=1
  ip netns exec wan iptables -A OUTPUT -o to-far -p icmp --icmp-type 3 -j DROP
  setsid ip netns exec far node test/support/explain/peer.ts download 80 >/dev/null 2>&1 </dev/null &
  until ip netns exec far ss -Hltn | grep -q .; do sleep 0.1; done
}

# veth_of CONTAINER: prints the name of the host's end of the container's veth pair.
veth_of() {
  index=$(inside "$1" ip -o link show type veth | sed -n '1s/^[^@]*@if\([0-9]*\).*/\1/p')
  ip -o link | sed -n "s/^$index: \([^@]*\)@.*/\1/p"
}

address_of() { docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$1"; }

# routed NAMESPACE NUMBER: creates a namespace and connects it to the router with a veth pair, on
# the subnet 198.51.100.NUMBER/28. The pair's interface indexes may equal those of other veth pairs.
routed() {
  ip netns add "$1"
  ip -n "$1" link add eth0 type veth peer name "to-$1" netns router
  ip -n "$1" address add "198.51.100.$(($2 + 2))/28" dev eth0
  ip -n router address add "198.51.100.$(($2 + 1))/28" dev "to-$1"
  ip -n router link set "to-$1" up
  for link in lo eth0; do ip -n "$1" link set $link up; done
  ip -n "$1" route add default via "198.51.100.$(($2 + 1))"
}

build_router() {
  ip netns add router
  ip -n router link set lo up
  ip netns exec router sysctl -qw net.ipv4.ip_forward=1
  routed left 0
  routed right 16
}

build_wan() {
  ip netns add wan
  ip link add uplink type veth peer name eth0 netns wan
  ip address add 192.0.2.1/24 dev uplink
  ip link set uplink up
  ip -n wan address add 192.0.2.2/24 dev eth0
  ip -n wan address add 192.0.2.3/24 dev eth0
  ip -n wan address add 203.0.113.9/32 dev lo
  for link in lo eth0; do ip -n wan link set $link up; done
  ip route replace default via 192.0.2.2
  ip route add 203.0.113.0/24 via 192.0.2.2
  setsid ip netns exec wan node test/support/explain/wan.ts >/dev/null 2>&1 </dev/null &
  until ip netns exec wan ss -Hltn | grep -q .; do sleep 0.1; done
}

build() {
  build_router
  build_wan
  docker network create --subnet 172.30.1.0/24 --opt com.docker.network.bridge.name=front0 front
  docker network create --subnet 172.30.2.0/24 back
  start app front - --ip 172.30.1.10 --label com.docker.compose.service=api
  start db front 5432 --ip 172.30.1.11 --network-alias database --publish 15432:5432
  start on-host host 7000
}
