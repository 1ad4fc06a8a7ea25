# shellcheck shell=sh
# said_since_start: what the Docker engine has logged since its latest start
said_since_start() {
  journalctl --sync 2>/dev/null || : # only root may
  journalctl -o cat --no-pager "_SYSTEMD_INVOCATION_ID=$(systemctl show -p InvocationID --value docker.service)" 2>/dev/null
}
