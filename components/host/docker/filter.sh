# shellcheck source-path=components/host/docker
# Installs and removes the bridge filter (filterRules.sh) of an engine that dockernet has installed.
# The filter belongs to the engine, and stays as long as that engine stays. Part of engine.sh.
#
# Variable:
#   RESTORE  the text of filterRestore.sh
. ./filterRules.sh
. ../library/restoreUnit.sh

UNIT=$FILTER_CHAIN.service
UNIT_DESCRIPTION="Keep other machines from routing to Docker's bridges"
UNIT_FOLDER=$FILTER_FOLDER

# Only the unit writes the rules, so that systemd orders this run and a start of the engine.
install_filter() {
  if ! is_filter_needed || has_filter; then return; fi
  mkdir -p "$FILTER_FOLDER"
  install_restore_unit
  if systemctl start "$UNIT"; then return; fi
  journalctl -u "$UNIT" -n 10 -o cat --no-pager >&2 || :
  refuse "the unit $UNIT could not write its firewall rules; its last lines are above"
}

probe_filter() {
  if is_filter_needed && ! has_filter; then
    drifted "the chain $FILTER_CHAIN or the unit $UNIT is missing or was changed"
  fi
}

remove_filter() {
  [ -d "$FILTER_FOLDER" ] || return 0
  remove_restore_unit
  if has_program iptables; then remove_chain iptables $FILTER_CHAIN; fi
  rm -r "$FILTER_FOLDER"
}

# Succeeds if the unit is enabled and has this release's script, and the kernel has the unit's rules.
has_filter() {
  local saved_script saved_rules current_rules
  has_restore_unit || return 1
  saved_script=$(cat "$FILTER_FOLDER/restore.sh") || exit
  [ "$saved_script" = "${RESTORE%"$NEWLINE"}" ] || return 1
  saved_rules=$(print_file_if_present "$FILTER_FOLDER/iptables") || exit
  current_rules=$(print_chain iptables $FILTER_CHAIN) || exit
  [ -n "$current_rules" ] && [ "$current_rules" = "$saved_rules" ]
}
