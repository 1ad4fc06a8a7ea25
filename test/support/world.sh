#!/bin/sh
# Manages a "world": a second Docker engine on this machine that runs in separate network, mount and
# PID namespaces, isolated from tests on the machine itself. Needs root, dockerd, ip, iptables,
# unshare and nsenter.
#
#   world.sh up FOLDER           creates the world, with the engine's data and log in the new FOLDER
#   world.sh run FOLDER COMMAND  runs a command inside the world, in the current directory
#   world.sh down FOLDER         stops all processes of the world, and removes the world
#
# Variables, all optional:
#   ENGINE           the engine's executable (default: dockerd)
#   ENGINE_SETTINGS  the engine's daemon.json (default: this machine's daemon.json)
#   SEED             the data folder of an engine of the same kind, from which the world takes its
#                    initial images and build cache
#   SEED_CONTAINERD  the data folder of that engine's containerd, if containerd stores the images
#   SERVERS          the name servers and package servers that the world may reach, each as
#                    PROTOCOL:ADDRESS:PORT. Apart from these, only HTTP and HTTPS to public
#                    addresses leave the machine.
set -eu
verb=${1:?usage: world.sh up|run|down FOLDER [COMMAND]}
folder=${2:?usage: world.sh up|run|down FOLDER [COMMAND]}
shift 2
name=lane-$(echo "$folder" | cksum | cut -d ' ' -f 1 | cut -c 1-6)
# Pick one of the 32768 /30 subnets of 198.18.0.0/15 for the world's uplink. That range is reserved
# for network benchmarks (RFC 2544), so no lab uses the range.
slot=$((${name#*-} % 32768))
block=198.$((18 + slot / 16384)).$((slot / 64 % 256))
near=$block.$((slot % 64 * 4 + 1)) far=$block.$((slot % 64 * 4 + 2))

inside() {
  pid=$(cat "$folder/pid")
  nsenter --net="/run/netns/$name" --mount="/proc/$pid/ns/mnt" --pid="/proc/$pid/ns/pid" --wd="$PWD" -- "$@"
}

# rules -I|-D: inserts or deletes the iptables rules that forward and masquerade the world's
# traffic.
rules() {
  iptables -t nat "$1" POSTROUTING -s "$far" ! -o "$name" -j MASQUERADE
  iptables "$1" FORWARD -i "$name" -j "$name"
  iptables "$1" FORWARD -o "$name" -j ACCEPT
}

# filter_uplink: creates the chain that decides which packets leave the world. A probe for a missing
# subnet follows the default route, and must not reach a real host that has the same address. Public
# package servers change their addresses often, so they cannot be listed.
filter_uplink() {
  iptables -N "$name"
  for server in ${SERVERS:-}; do
    endpoint=${server#*:}
    iptables -A "$name" -p "${server%%:*}" -d "${endpoint%:*}" --dport "${endpoint#*:}" -j ACCEPT
  done
  private=10.0.0.0/8,100.64.0.0/10,169.254.0.0/16,172.16.0.0/12,192.168.0.0/16
  reserved=192.0.0.0/24,192.0.2.0/24,198.18.0.0/15,198.51.100.0/24,203.0.113.0/24,224.0.0.0/3
  iptables -A "$name" -d "$private,$reserved" -j DROP
  for port in 80 443; do iptables -A "$name" -p tcp --dport "$port" -j ACCEPT; done
  iptables -A "$name" -j DROP
}

# Gives the world's engine the images and the build cache of SEED.
seed() {
  if [ -n "${SEED_CONTAINERD:-}" ]; then
    seed_containerd_store
  else
    share_files "$SEED/overlay2" "$folder/docker"
    cp -a "$SEED/image" "$folder/docker/"
  fi
  [ ! -d "$SEED/buildkit" ] || cp -a "$SEED/buildkit" "$folder/docker/"
}

# The world's engine starts a containerd of its own, which keeps its data in the engine's folder.
# containerd writes to its databases in place, so these are copied instead of shared.
seed_containerd_store() {
  local store="$folder/docker/containerd/daemon"
  local content=io.containerd.content.v1.content
  local snapshotter=io.containerd.snapshotter.v1.overlayfs
  mkdir -p "$store/$content" "$store/$snapshotter"
  cp -a "$SEED_CONTAINERD/io.containerd.metadata.v1.bolt" "$store/"
  # An engine that has never had an image lacks the other files.
  [ -d "$SEED_CONTAINERD/$content/blobs" ] || return 0
  share_files "$SEED_CONTAINERD/$content/blobs" "$store/$content"
  [ -f "$SEED_CONTAINERD/$snapshotter/metadata.db" ] || return 0
  cp -a "$SEED_CONTAINERD/$snapshotter/metadata.db" "$store/$snapshotter/"
  share_files "$SEED_CONTAINERD/$snapshotter/snapshots" "$store/$snapshotter"
}

# share_files SOURCE PARENT: puts the folder SOURCE into PARENT. Image layers never change, so two
# engines can share their files through hard links. If linking fails, the files are copied.
share_files() {
  if link_files "$1" "$2" 2>/dev/null; then return; fi
  rm -rf "${2:?}/${1##*/}"
  # The folder of overlay2 also has a mount of each running container's whole file system.
  cp -a --one-file-system "$1" "$2/"
}

# link_files SOURCE PARENT: hard links cannot cross mounts, and an engine bind-mounts its data folder
# onto itself, so the links are created through a second mount of /.
link_files() {
  mkdir -p "$folder/root"
  # shellcheck disable=SC2016 # the inner shell expands it
  unshare --mount sh -euc '
    mount --bind / "$3"
    [ "$1" -ef "$3$1" ]
    cp -al "$3$1" "$3$2/"' sh "$1" "$2" "$folder/root"
}

up() {
  mkdir "$folder" "$folder/docker" "$folder/containerd" "$folder/cgroup"
  mkdir -p /var/lib/docker /var/lib/containerd
  [ -z "${SEED:-}" ] || seed
  ip netns add "$name"
  ip link add "$name" type veth peer name eth0 netns "$name"
  ip address add "$near/30" dev "$name"
  ip link set "$name" up
  ip -n "$name" link set lo up
  ip -n "$name" address add "$far/30" dev eth0
  ip -n "$name" link set eth0 up
  ip -n "$name" route add default via "$near"
  # Enable IPv6 forwarding. An engine that uses nftables does not enable forwarding itself, and
  # refuses to start with IPv6 while forwarding is off.
  [ ! -e /proc/sys/net/ipv6 ] || ip netns exec "$name" sysctl -qw net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.forwarding=1
  sysctl -qw net.ipv4.ip_forward=1
  filter_uplink
  rules -I

  # The world's PID 1 is a shell that reaps orphaned processes. The world gets a private /proc and
  # /sys, and an empty /run for sockets and named network namespaces.
  # shellcheck disable=SC2016 # the inner shell expands it
  setsid nsenter --net="/run/netns/$name" unshare --mount --pid --fork sh -euc '
    mount --make-rprivate /
    mount -t proc proc /proc
    mount --rbind /sys/fs/cgroup "$1/cgroup"
    mount -t sysfs sysfs /sys
    mount --rbind "$1/cgroup" /sys/fs/cgroup
    mount -t tmpfs -o mode=755 tmpfs /run
    mkdir /run/lock /run/netns
    mount --bind "$1/docker" /var/lib/docker
    mount --bind "$1/containerd" /var/lib/containerd
    while :; do sleep 60 & wait; done' sh "$folder" >"$folder/first.log" 2>&1 </dev/null &
  parent=$!
  until pgrep --parent "$parent" >"$folder/pid"; do sleep 0.1; done
  until inside mountpoint --quiet /var/lib/containerd; do sleep 0.1; done
  # With systemd-resolved, /etc/resolv.conf links into /run and names a server on the machine's
  # loopback interface. Give the world the upstream servers instead.
  resolved=/run/systemd/resolve
  if [ -f "$resolved/resolv.conf" ]; then
    inside mkdir -p "$resolved"
    # shellcheck disable=SC2094 # the world has its own /run
    inside tee "$resolved/resolv.conf" "$resolved/stub-resolv.conf" <"$resolved/resolv.conf" >/dev/null
  fi
  settings=${ENGINE_SETTINGS:-/etc/docker/daemon.json}
  option=--default-cgroupns-mode=private
  if [ -f "$settings" ]; then
    cp "$settings" "$folder/daemon.json"
    option=--config-file=$folder/daemon.json
  fi
  # shellcheck disable=SC2016 # the inner shell expands it
  FOLDER=$folder inside sh -c 'setsid "$1" "$2" >"$3" 2>&1 </dev/null &' sh "${ENGINE:-dockerd}" "$option" "$folder/dockerd.log"
  tries=120
  until inside docker version >/dev/null 2>&1; do
    tries=$((tries - 1))
    if [ "$tries" = 0 ]; then
      tail -n 5 "$folder/dockerd.log" >&2
      return 1
    fi
    sleep 0.5
  done
}

down() {
  if [ -s "$folder/pid" ]; then kill -9 "$(cat "$folder/pid")" || :; fi
  rules -D || :
  iptables -F "$name" || :
  iptables -X "$name" || :
  ip netns delete "$name" || :
  # Retry the removal, because the engine's mounts disappear only after the killed processes have
  # exited.
  tries=20
  until rm -rf "$folder" 2>/dev/null || [ "$tries" = 0 ]; do
    tries=$((tries - 1))
    sleep 0.5
  done
}

case $verb in
up) up ;;
run) inside env ENGINE_LOG="$folder/dockerd.log" ENGINE_DATA="$folder/docker" "$@" ;;
down) down ;;
*)
  echo "usage: world.sh up|run|down FOLDER [COMMAND]" >&2
  exit 2
  ;;
esac
