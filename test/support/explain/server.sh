# shellcheck shell=sh
# Makes the world of fixture.sh more like a server: its engine can restart, and it has its own name
# server, a real firewalld and a real ufw. All of this lives in the world's own mounts. Variable:
# FIREWALLS, the image that has both managers.

PROGRAMS=/run/server/bin
MANAGERS=/var/lib/docker/firewall-managers
PATH=$PROGRAMS:$PATH

# program NAME CODE: a command that a pasted fix can call.
program() {
  mkdir -p "$PROGRAMS"
  printf '#!/bin/sh\n%s\n' "$2" >"$PROGRAMS/$1"
  chmod +x "$PROGRAMS/$1"
}

# restart_engine [VARIABLE=VALUE...]: starts dockerd again, with its command line and these
# variables.
restart_engine() {
  engine=$(cat /var/run/docker.pid)
  command=$(tr '\0' ' ' <"/proc/$engine/cmdline")
  kill "$engine"
  while [ -e "/proc/$engine" ]; do sleep 0.2; done
  # shellcheck disable=SC2086 # the words of the command line
  env "$@" setsid --fork $command >>"${ENGINE_LOG:?}" 2>&1 </dev/null
  until docker version >/dev/null 2>&1; do sleep 0.2; done
}

# imitate_systemd: the engine looks like a unit, and systemctl restart docker really restarts the
# engine.
imitate_systemd() {
  mkdir -p /run/systemd/system
  program systemctl "[ \"\$*\" != 'restart docker' ] || { . '$PWD/test/support/explain/server.sh'; restart_engine; }"
}

# use_name_server ADDRESS: the name server of the host.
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

# start_with_hosts_servers NAME NETWORK: a container without --dns, which fixture.sh gives to all
# others.
start_with_hosts_servers() {
  docker ps --all --quiet --filter "name=^/$1\$" | xargs -r docker rm --force >/dev/null
  docker run --detach --name "$1" --network "$2" --stop-timeout 0 "${IMAGE:?}" sleep 9999 >/dev/null
}

# serve_in_wan KIND PORT: a server of peer.ts on the internet.
serve_in_wan() {
  ip netns exec wan setsid --fork node test/support/explain/peer.ts "$1" "$2" >/dev/null 2>&1 </dev/null
  until ip netns exec wan ss -Hlntu "sport = $2" | grep -q .; do sleep 0.1; done
}

# install_managers: the commands ufw and firewall-cmd, which run in the files of the image.
install_managers() {
  mkdir -p "$MANAGERS/run/dbus" /run/dbus
  files=$(docker create "${FIREWALLS:?}" true)
  docker export "$files" | tar -x -C "$MANAGERS"
  docker rm "$files" >/dev/null
  for folder in proc dev run/dbus; do mount --rbind "/$folder" "$MANAGERS/$folder"; done
  program firewall-cmd "exec chroot $MANAGERS /usr/bin/firewall-cmd \"\$@\""
  program ufw "exec chroot $MANAGERS /usr/sbin/ufw \"\$@\""
}

start_firewalld() {
  chroot "$MANAGERS" dbus-daemon --system --fork >/dev/null 2>&1 </dev/null
  setsid --fork chroot "$MANAGERS" firewalld --nofork --nopid >/dev/null 2>&1 </dev/null
  until firewall-cmd --state >/dev/null 2>&1; do sleep 0.2; done
}
