# Adds features of a real server to the isolated test network of fixture.sh: an engine that can
# restart, a configurable DNS server, a real firewalld and a real ufw. All changes stay inside the
# world's mount namespace (see world.sh).
#
# Variables:
#   FIREWALLS   the image that contains firewalld and ufw
#   IMAGE       an image that contains BusyBox
#   ENGINE_LOG  the engine's log file, set by world.sh

PROGRAMS=/run/server/bin
MANAGERS=/var/lib/docker/firewall-managers
PATH=$PROGRAMS:$PATH

# program NAME CODE: installs the shell code CODE as the command NAME, so that a fix from
# `lab explain` can call NAME.
program() {
  mkdir -p "$PROGRAMS"
  printf '#!/bin/sh\n%s\n' "$2" >"$PROGRAMS/$1"
  chmod +x "$PROGRAMS/$1"
}

# restart_engine [VARIABLE=VALUE...]: restarts dockerd with the same command line and the given
# environment variables.
restart_engine() {
  engine=$(cat /var/run/docker.pid)
  command=$(tr '\0' ' ' <"/proc/$engine/cmdline")
  kill "$engine"
  while [ -e "/proc/$engine" ]; do sleep 0.2; done
  # shellcheck disable=SC2086 # the words of the command line
  env "$@" setsid --fork $command >>"${ENGINE_LOG:?}" 2>&1 </dev/null
  until docker version >/dev/null 2>&1; do sleep 0.2; done
}

# imitate_systemd: makes the host look as if systemd ran the engine. The fake
# `systemctl restart docker` really restarts the engine.
imitate_systemd() {
  mkdir -p /run/systemd/system
  program systemctl "[ \"\$*\" != 'restart docker' ] || { . '$PWD/test/support/explain/server.sh'; restart_engine; }"
}

# use_name_server ADDRESS: sets the DNS server in the host's /etc/resolv.conf.
use_name_server() {
  if [ ! -e /run/server/resolv.conf ]; then
    file=$(readlink -m /etc/resolv.conf)
    mkdir -p /run/server "${file%/*}"
    [ -e "$file" ] || touch "$file"
    touch /run/server/resolv.conf
    mount --bind /run/server/resolv.conf "$file"
  fi
  echo "nameserver $1" >/run/server/resolv.conf
}

# start_with_hosts_servers NAME NETWORK: starts a container that inherits the host's DNS servers. In
# contrast, `start` in fixture.sh always passes --dns.
start_with_hosts_servers() {
  docker ps --all --quiet --filter "name=^/$1\$" | xargs -r docker rm --force >/dev/null
  docker run --detach --name "$1" --network "$2" --stop-timeout 0 "${IMAGE:?}" sleep 9999 >/dev/null
}

# serve_in_wan KIND PORT: starts a server from peer.ts in the namespace wan, which simulates the
# internet.
serve_in_wan() {
  ip netns exec wan setsid --fork node test/support/explain/peer.ts "$1" "$2" >/dev/null 2>&1 </dev/null
  until ip netns exec wan ss -Hlntu "sport = $2" | grep -q .; do sleep 0.1; done
}

# install_managers: installs the commands ufw, firewall-cmd and conntrack, which run in a chroot of
# the unpacked image FIREWALLS.
install_managers() {
  mkdir -p "$MANAGERS/run/dbus" /run/dbus
  files=$(docker create "${FIREWALLS:?}" true)
  docker export "$files" | tar -x -C "$MANAGERS"
  docker rm "$files" >/dev/null
  for folder in proc dev run/dbus; do mount --rbind "/$folder" "$MANAGERS/$folder"; done
  program firewall-cmd "exec chroot $MANAGERS /usr/bin/firewall-cmd \"\$@\""
  program conntrack "exec chroot $MANAGERS /usr/sbin/conntrack \"\$@\""
  program ufw "exec chroot $MANAGERS /usr/sbin/ufw \"\$@\""
}

start_firewalld() {
  chroot "$MANAGERS" dbus-daemon --system --fork >/dev/null 2>&1 </dev/null
  setsid --fork chroot "$MANAGERS" firewalld --nofork --nopid >/dev/null 2>&1 </dev/null
  until firewall-cmd --state >/dev/null 2>&1; do sleep 0.2; done
}
