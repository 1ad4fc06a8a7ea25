# shellcheck source-path=components/swarm/cluster
# Finds the settings with which an engine refuses Swarm mode (IsSwarmCompatible in dockerd's
# source).
. ./info.sh
. ../../host/library/text.sh

# Prints the setting that excludes Swarm mode, with a fix, or nothing if there is no such setting.
# Fails if the engine does not answer.
print_excluding_setting() {
  local restart="restart the engine, which stops its containers"
  local live_restore
  live_restore=$(print_docker_info '{{.LiveRestoreEnabled}}') || return
  case $live_restore in
  true)
    echo "live-restore is set, which excludes Swarm mode; take live-restore out of daemon.json and $restart"
    ;;
  false)
    if has_nftables_backend && ! may_use_nftables; then
      echo "the firewall backend is nftables, which excludes Swarm mode; take firewall-backend out of daemon.json and $restart"
    fi
    ;;
  *) return 1 ;;
  esac
}

has_nftables_backend() {
  local backend
  # The query fails for an engine before 28, which has no such field, and no nftables backend.
  backend=$(print_docker_info '{{.FirewallBackend.Driver}}') || return 1
  case $backend in nftables*) return 0 ;; esac
  return 1
}

# Docker 29 allows its nftables backend in a swarm if the feature swarm-nftables is on, or if the
# engine writes no rules at all. `docker info` shows neither setting.
may_use_nftables() {
  local settings
  settings=$(print_daemon_settings | tr -d ' \t\n\0') || exit
  matches "$settings" '"swarm-nftables":true|--feature=?swarm-nftables' ||
    matches "$settings" '"iptables":false|--iptables=false'
}

# Prints daemon.json and the command line of dockerd. Either may be missing.
print_daemon_settings() {
  local pid
  cat "${DAEMON_SETTINGS:-/etc/docker/daemon.json}" 2>/dev/null || :
  pid=$(pidof -s dockerd 2>/dev/null) || return 0
  cat "/proc/$pid/cmdline" 2>/dev/null || :
}
