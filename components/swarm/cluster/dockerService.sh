# Succeeds if systemd runs this host's Docker engine as docker.service. False on a host without
# systemd. Exits the script if the host has systemd, and systemd does not answer.
is_engine_run_by_systemd() {
  local active_state
  if ! active_state=$(systemctl show -p ActiveState --value docker.service 2>/dev/null); then
    [ -d /run/systemd/system ] || return 1
    echo "systemd does not answer; systemctl status docker.service says why" >&2
    exit 1
  fi
  case $active_state in active | reloading | refreshing) return 0 ;; esac
  return 1
}
