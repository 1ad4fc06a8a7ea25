# Installs and removes a systemd unit that writes firewall rules before each start of the Docker
# engine. Neither restarts the engine. A script includes this file after text.sh.
#
# Variables:
#   UNIT              the unit's name
#   UNIT_DESCRIPTION  what the rules do
#   UNIT_FOLDER       the folder for the unit's script
#   RESTORE           the text of the unit's script

UNITS=/etc/systemd/system
NFTABLES_DROP_INS=$UNITS/nftables.service.d
ENGINES="docker.service snap.docker.dockerd.service"
FIREWALLS="firewalld.service ufw.service nftables.service"
FIREWALLS="$FIREWALLS netfilter-persistent.service iptables.service ip6tables.service"

has_systemd() { [ -d /run/systemd/system ]; }

install_restore_unit() {
  local unit_text messages
  # The unit may be running, and sh reads a script while it runs. So replace the file instead of
  # overwriting its text.
  echo "${RESTORE:?}" >"${UNIT_FOLDER:?}/next"
  mv "$UNIT_FOLDER/next" "$UNIT_FOLDER/restore.sh"
  unit_text=$(print_restore_unit) || exit
  echo "$unit_text" >"$UNITS/${UNIT:?}"
  # A reload of nftables flushes all rules, and starts no other unit.
  mkdir -p "$NFTABLES_DROP_INS"
  printf '[Service]\nExecReload=-/bin/sh %s/restore.sh\n' "$UNIT_FOLDER" \
    >"$NFTABLES_DROP_INS/$UNIT.conf"
  # systemctl remarks on each unit in WantedBy that the host lacks.
  messages=$(systemctl enable "$UNIT" 2>&1) ||
    refuse "the unit $UNIT could not be enabled: ${messages##*"$NEWLINE"}"
  sync "$UNITS/$UNIT" "$UNIT_FOLDER"/*
}

# A starting firewall may flush all rules. The unit does not remain active, so each start of a
# firewall or of the engine runs the unit again. With PartOf instead, systemd would refuse to
# restart firewalld, which conflicts with other firewalls.
print_restore_unit() {
  cat <<EOT
[Unit]
Description=${UNIT_DESCRIPTION:?}
After=$FIREWALLS
Before=$ENGINES
StartLimitIntervalSec=0
[Service]
Type=oneshot
ExecStart=/bin/sh $UNIT_FOLDER/restore.sh
[Install]
WantedBy=multi-user.target $ENGINES $FIREWALLS
EOT
}

# Succeeds if the unit is installed and enabled. Exits the script if systemctl cannot tell.
has_restore_unit() {
  local answer last_line
  [ -s "$UNIT_FOLDER/restore.sh" ] || return 1
  [ -s "$UNITS/$UNIT" ] || return 1
  # `systemctl show` would report a cached state, and so miss a symlink that was removed by hand.
  if answer=$(systemctl is-enabled "$UNIT" 2>&1); then return 0; fi
  last_line=${answer##*"$NEWLINE"}
  case $last_line in
  disabled | masked* | linked* | not-found | bad) return 1 ;;
  *"Bad message" | *"Invalid argument") return 1 ;; # systemd cannot parse the unit file.
  *) refuse "cannot tell whether the unit $UNIT is enabled: $last_line" ;;
  esac
}

remove_restore_unit() {
  [ -e "$UNITS/$UNIT" ] || return 0
  systemctl --quiet disable "$UNIT"
  rm -f "$UNITS/$UNIT" "$NFTABLES_DROP_INS/$UNIT.conf"
  if [ -d "$NFTABLES_DROP_INS" ]; then rmdir --ignore-fail-on-non-empty "$NFTABLES_DROP_INS"; fi
  systemctl daemon-reload
}
