# shellcheck shell=sh
# Finds the settings with which an engine refuses Swarm mode (IsSwarmCompatible in dockerd's source).

info() { timeout "${LOOK_SEC:-20}" docker info --format "$1" 2>/dev/null </dev/null; }

# Docker 29 allows its nftables backend in a swarm if the feature swarm-nftables is on, or if the
# engine writes no rules at all. `docker info` shows neither setting.
may_use_nftables() {
  { cat "${DAEMON_SETTINGS:-/etc/docker/daemon.json}" "/proc/$(pidof -s dockerd)/cmdline" || :; } 2>/dev/null | tr -d ' \t\n\0' |
    grep -Eq '"swarm-nftables":true|--feature=?swarm-nftables|"iptables":false|--iptables=false'
}

# Prints the setting that excludes Swarm mode, with a fix, or nothing if there is no such setting.
# Fails if the engine does not answer.
excluding_setting() {
  live_restore=$(info '{{.LiveRestoreEnabled}}' | grep -Ex 'true|false') || return
  restart="restart the engine, which stops its containers"
  # An engine before 28 has no field FirewallBackend, and no nftables backend.
  if [ "$live_restore" = true ]; then
    echo "live-restore is set, which excludes Swarm mode; take live-restore out of daemon.json and $restart"
  elif info '{{.FirewallBackend.Driver}}' | grep -q '^nftables' && ! may_use_nftables; then
    echo "the firewall backend is nftables, which excludes Swarm mode; take firewall-backend out of daemon.json and $restart"
  fi
}
