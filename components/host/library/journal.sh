# Prints what the Docker engine has logged since its latest start. Fails if the journal cannot be
# read.
print_engine_log() {
  local invocation
  journalctl --sync 2>/dev/null || : # Only root may flush the journal.
  invocation=$(systemctl show -p InvocationID --value docker.service) || return
  journalctl -o cat --no-pager "_SYSTEMD_INVOCATION_ID=$invocation" 2>/dev/null
}
