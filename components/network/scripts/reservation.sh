# shellcheck source-path=components/network/scripts
# Checks that names, subnets and ports are free on a Docker engine and on the engine's host.
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   obstacles  prints one line per conflict: a key (KIND/NAME, subnet/BLOCK, address/ADDRESS or
#              port/ADDRESS:PORT), then an explanation. Exits with 1 if the engine does not report
#              who owns the names, with 3 if the engine does not list its subnets, and with 4 if the
#              host does not list its routes or ports
#
# Variables (the first five are used by every verb; lists are space-separated and may be empty):
#   OWNER                  project/stack of the environment, whose own objects are not conflicts
#   INTERFACES             host interfaces whose routes are not conflicts
#   SUBNETS                subnets to check
#   PORTS                  ports to check, as ADDRESS:PORT
#   NAMES                  names to check, as KIND/NAME. KIND is container, network, volume,
#                          service, interface or namespace
#   SETTINGS               for the standard verbs: one "SETTING VALUE" pair per line
#   PULUMI_COMMAND_STDOUT  for the standard verbs: the SETTINGS of the previous update
#   LOOK_SEC               for obstacles, optional: timeout of one engine request, in seconds
# shellcheck disable=SC2016 # templates of docker and programs of awk have variables of their own
. ../../host/library/prelude.sh
. ../../host/library/engineObjects.sh
. ../../host/library/interfaces.sh

SUBJECT="environment ${OWNER:?}"
OWNED='{{.Label "dockernet.project"}}/{{.Label "dockernet.stack"}} {{.Names}}'
LOOK_SEC=${LOOK_SEC:-300}

engine() { timeout "$LOOK_SEC" docker "$@"; }

# awk functions for subnets and addresses: shared(a, b) is true if a and b overlap, and inside(a, b)
# is true if b contains a.
BLOCKS='
  function number(address, octet) { split(address, octet, "."); return ((octet[1] * 256 + octet[2]) * 256 + octet[3]) * 256 + octet[4] }
  function bits(block) { return block ~ /\// ? substr(block, index(block, "/") + 1) : 32 }
  function same(a, b, prefix) { return int(number(a) / 2 ^ (32 - prefix)) == int(number(b) / 2 ^ (32 - prefix)) }
  function shared(a, b) { return same(a, b, bits(a) < bits(b) ? bits(a) : bits(b)) }
  function inside(a, b) { return bits(a) >= bits(b) && same(a, b, bits(b)) }'

# overlapping SUBNET: reads "subnet description" lines from standard input, and prints the
# description of each subnet that overlaps SUBNET.
overlapping() {
  awk -v mine="$1" "$BLOCKS"' { block = $1; sub(/^[^ ]+ /, ""); if (shared(mine, block)) print }'
}

# Prints every IPv4 subnet of the engine's networks, one per line, as "SUBNET BRIDGE_INTERFACE
# PROJECT/STACK NETWORK_NAME".
engine_blocks() {
  ids=$(engine network ls --quiet) || return
  described=$(run_on_objects network "$ids" network inspect --format \
    '{{$n := .}}{{range .IPAM.Config}}{{.Subnet}} {{or (index $n.Options "com.docker.network.bridge.name") (printf "br-%.12s" $n.ID)}} {{index $n.Labels "dockernet.project"}}/{{index $n.Labels "dockernet.stack"}} {{$n.Name}}{{"\n"}}{{end}}') || return
  echo "$described" | awk '$1 ~ /^[0-9.]+\/[0-9]+$/'
}

# Reads the engine's subnets (the output of engine_blocks) from standard input, and prints the
# subnet and a description of each Docker network that does not belong to the environment OWNER.
networks() {
  awk -v owner="$OWNER" 'NF && $3 != owner { print $1, "the network " $4 " (" $1 ")" ($3 == "/" ? "" : " of environment " $3) }'
}

# Prints the subnet and a description of every route, address and policy rule of the host, from all
# routing tables. Skips default routes, the interfaces listed in INTERFACES, and the addresses and
# routes of Docker's bridges, which are read from standard input (the output of engine_blocks).
# A throw route passes the packet to the next table, and so holds nothing.
routes() {
  host_rules=$(ip -4 -oneline rule show) && host_routes=$(ip -4 -oneline route show table all) || return
  {
    sed -n 's/^./engine &/p'
    echo "$host_rules" | sed -n 's/^./rule &/p'
    echo "$host_routes" | sed -n 's/^./route &/p'
  } | awk -v own=" ${INTERFACES-} " "$BLOCKS"'
    function after(word, text) { return match(text, " " word " [^ ]+") ? substr(text, RSTART + length(word) + 2, RLENGTH - length(word) - 2) : "" }
    function known(block, device, i) {
      for (i = 1; i <= count; i++) if (device == interface[i] && inside(block, subnet[i])) return 1
      return device != "" && index(own, " " device " ")
    }
    { gsub(/[\\\t ]+/, " "); sub(/( linkdown)? $/, ""); kind = $1; sub(/^[a-z]+ /, "") }
    kind == "engine" { subnet[++count] = $1; interface[count] = $2; next }
    kind == "rule" {
      sub(/^[0-9]+: /, "")
      block = after("to", $0)
      if (block ~ /^[0-9]/ && $1 != "not" && !/ (lookup (main|local|default)|goto [0-9]+|nop)( |$)/) print block, "a rule of this host (" $0 ")"
      next
    }
    $1 == "broadcast" || $1 == "throw" { next }
    {
      block = $1 ~ /^[a-z]/ ? $2 : $1
      if (block !~ /^[0-9]/ || block ~ /^(0|128)\.0\.0\.0\/[01]$/ || known(block, after("dev", $0))) next
      print block, $1 == "local" ? "an address of this host (" block " dev " after("dev", $0) ")" : "a route of this host (" $0 ")"
    }'
}

# holder ADDRESS:PORT: prints who listens on the port, with the best answer on the first line: `own`
# for a container of this environment, or else a description of the container or process.
holder() {
  engine ps --filter "publish=${1##*:}" --format "$OWNED {{.Ports}}" |
    awk -v owner="$OWNER" -v port=":${1##*:}->" 'index($0, port) { print $1 == owner ? "own" : "the container " $2 }'
  pid=$(ss --listening --tcp --numeric --no-header --processes "sport = :${1##*:}" |
    sed -n 's/.*pid=\([0-9]*\).*/\1/p' | head -n 1)
  if [ -z "$pid" ]; then
    # ss did not show which process listens on the port, and only root can see the process of a
    # container that uses host networking. If this environment has a host-network container, assume
    # that the container holds the port.
    engine ps --filter network=host --format "$OWNED" | awk -v owner="$OWNER" '$1 == owner { print "own" }'
    echo "another process"
    return
  fi
  container=$(sed -n 's/.*\([0-9a-f]\{64\}\).*/\1/p' "/proc/$pid/cgroup" | head -n 1)
  engine ps --no-trunc --filter "id=${container:-none}" --format "$OWNED" |
    awk -v owner="$OWNER" '{ print $1 == owner ? "own" : "the container " $2 }'
  program=$(readlink "/proc/$pid/exe") || program=unknown
  echo "the process ${program##*/} ($pid)"
}

# listening ADDRESS:PORT SOCKETS: succeeds if a socket in SOCKETS (the output of ss for the port)
# conflicts with ADDRESS, because the addresses are equal or either address is a wildcard.
listening() {
  echo "$2" | grep . |
    awk -v address="${1%:*}" '{ sub(/:[0-9]+$/, "", $4); sub(/%.*/, "", $4)
      if (address == "0.0.0.0" || $4 == address || $4 == "0.0.0.0" || $4 == "*" || $4 == "[::]") is_taken = 1 }
      END { exit !is_taken }'
}

# is_local ADDRESS: succeeds if a process on this host can bind to ADDRESS.
is_local() {
  [ "$1" = 0.0.0.0 ] || ip -4 route get "$1" 2>/dev/null | grep -q '^local ' ||
    [ "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind 2>/dev/null)" = 1 ]
}

# Prints every container, network, volume and service of the engine with the object's owner, as
# "KIND/NAME PROJECT/STACK".
engine_names() {
  case " $NAMES" in *" container/"* | *" network/"* | *" volume/"* | *" service/"*) ;; *) return 0 ;; esac
  labels='{{.Label "dockernet.project"}}/{{.Label "dockernet.stack"}}'
  engine ps --all --format "container/{{.Names}} $labels" &&
    engine network ls --format "network/{{.Name}} $labels" &&
    engine volume ls --format "volume/{{.Name}} $labels" &&
    service_names
}

# Prints "service/NAME PROJECT/STACK" for each swarm service. `docker service ls` omits labels, so
# the services are inspected. Prints nothing unless the engine is a swarm manager.
service_names() {
  case " $NAMES" in *" service/"*) ;; *) return 0 ;; esac
  if ! ids=$(engine service ls --quiet 2>&1); then
    case $ids in
    *"not a swarm manager"*) return 0 ;;
    *leader* | *deadline*)
      echo "$SUBJECT: the swarm's managers have no quorum; start them. If they are gone, npx lab recover lets one go on alone (--force-new-cluster)" >&2
      ;;
    esac
    return 1
  fi
  run_on_objects service "$ids" service inspect --format \
    'service/{{.Spec.Name}} {{index .Spec.Labels "dockernet.project"}}/{{index .Spec.Labels "dockernet.stack"}}'
}

# Prints "KIND/NAME OWNER" for each interface and network namespace in NAMES that exists on the
# host. The owner mark is stored as an interface alias. Namespaces are skipped without root, because
# only root can read an alias inside a namespace.
host_names() {
  local name path mark
  for name in $NAMES; do
    path=${name#*/}
    case $name in
    interface/*)
      if [ ! -e "/sys/class/net/$path" ] || ! local_engine; then continue; fi
      mark=$(print_interface_owner link show dev "$path") || return
      ;;
    namespace/*)
      if [ "$(id -u)" -ne 0 ] || [ ! -e "/var/run/netns/$path" ]; then continue; fi
      mark=$(print_interface_owner -n "$path" link show dev lo) || return
      ;;
    *) continue ;;
    esac
    echo "$name $mark"
  done
}

# Prints each name to be reserved (NAMES) that is already taken by a Docker object, interface or
# network namespace that is not marked as belonging to the environment OWNER.
taken_names() {
  [ -n "${NAMES-}" ] || return 0
  existing=$(engine_names && host_names) || return
  echo "$existing" | awk -v names=" $NAMES " -v owner="$OWNER" 'index(names, " " $1 " ") && $2 != owner {
    what = $1; sub("/", " ", what); print $1, what " exists and is " ($2 ~ "^/?$" ? "not of this environment" : "of environment " $2) }' | sort -u
}

local_engine() {
  case ${DOCKER_HOST:-unix:} in unix:*) command -v ip >/dev/null ;; *) false ;; esac
}

obstacles() {
  taken_names || return 1
  blocks=$(engine_blocks) || return 3 # without the engine's blocks its routes look like other users'
  held=$(
    echo "$blocks" | networks
    if local_engine; then echo "$blocks" | routes; fi
  ) || return 4
  for subnet in ${SUBNETS-}; do
    echo "$held" | overlapping "$subnet" | sed -n "1s|^|subnet/$subnet $subnet overlaps |p"
  done
  local_engine || return 0
  for address in $(echo "${PORTS-}" | tr ' ' '\n' | sed 's/:.*//' | sort -u); do
    is_local "$address" || echo "address/$address address $address is not on any interface of this host"
  done
  for port in ${PORTS-}; do
    sockets=$(ss --listening --tcp --numeric --no-header "sport = :${port##*:}") || return 4
    if listening "$port" "$sockets"; then
      taken=$(holder "$port" | head -n 1)
      [ "$taken" = own ] || echo "port/$port port $port is taken by $taken"
    fi
  done
}

# Prints a message for each subnet or port to be reserved that a different configuration setting
# used in the previous Pulumi update.
exchanged() {
  echo "${SETTINGS-}" | while read -r setting value; do
    others=$(echo "${PULUMI_COMMAND_STDOUT:-}" | awk -v own="$setting" 'NF == 2 && $1 != own { print $2, $1 }')
    case $value in
    */*) echo "$others" | grep / | overlapping "$value" ;;
    *) echo "$others" | sed -n "s/^$value //p" ;;
    esac | sed -n "1s|^|$setting cannot use $value: it belongs to |p"
  done
}

check() {
  moved=$(exchanged | head -n 1)
  [ -z "$moved" ] || refuse "$moved until this update is done; change one of the two first, then the other"
  # Ignore exit code 3 of the conflict search, which means that the engine did not list its subnets.
  # Docker itself refuses to create a network whose subnet overlaps another Docker network.
  conflicts=$(obstacles) || case $? in
  3) ;;
  4) refuse "cannot determine which subnets and ports are free; check that ip route and ss work here" ;;
  *) refuse "cannot determine which names are free on the engine; check that docker ps works here" ;;
  esac
  first=$(echo "$conflicts" | head -n 1)
  case $first in
  '') ;;
  subnet/* | address/* | port/*) refuse "${first#* }; choose another in its settings" ;;
  *) refuse "${first#* }; remove it, or build an environment with other names" ;;
  esac
}

up() { echo "${SETTINGS-}"; }
down() { :; }
