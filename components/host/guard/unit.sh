# Installs and removes the systemd unit that runs restore.sh. Neither restarts the engine.
#
# Variable:
#   RESTORE  the text of restore.sh

UNIT=dockernet-guard.service
UNIT_FILE=/etc/systemd/system/$UNIT
ENGINES="docker.service snap.docker.dockerd.service"
FIREWALLS="firewalld.service ufw.service nftables.service"
FIREWALLS="$FIREWALLS netfilter-persistent.service iptables.service ip6tables.service"

has_systemd() { [ -d /run/systemd/system ]; }

install_restore_unit() {
  local unit_text messages
  # The unit may be waiting for the lock on the claims, and sh reads a script while it runs. So
  # replace the file instead of overwriting its text.
  echo "${RESTORE:?}" >"${STATE:?}/next"
  mv "$STATE/next" "$STATE/restore.sh"
  unit_text=$(print_restore_unit) || exit
  echo "$unit_text" >"$UNIT_FILE"
  # systemctl remarks on each unit in WantedBy that the host lacks.
  messages=$(systemctl enable $UNIT 2>&1) ||
    refuse "the unit $UNIT could not be enabled: ${messages##*"$NEWLINE"}"
  sync "$UNIT_FILE" "$STATE"/*
}

# A starting firewall may flush all rules. The unit does not remain active, so each start of a
# firewall or of the engine runs the unit again. With PartOf instead, systemd would refuse to
# restart firewalld, which conflicts with other firewalls.
print_restore_unit() {
  cat <<EOT
[Unit]
Description=Close the ports of Docker's cluster to other machines
After=$FIREWALLS
Before=$ENGINES
StartLimitIntervalSec=0
[Service]
Type=oneshot
ExecStart=/bin/sh $STATE/restore.sh
[Install]
WantedBy=multi-user.target $ENGINES $FIREWALLS
EOT
}

# Succeeds if the unit is installed and enabled. Exits the script if systemctl cannot tell.
has_restore_unit() {
  local answer last_line
  [ -s "$STATE/restore.sh" ] || return 1
  [ -s "$UNIT_FILE" ] || return 1
  # `systemctl show` would report a cached state, and so miss a symlink that was removed by hand.
  if answer=$(systemctl is-enabled $UNIT 2>&1); then return 0; fi
  last_line=${answer##*"$NEWLINE"}
  case $last_line in
  disabled | masked* | linked* | not-found | bad) return 1 ;;
  *"Bad message" | *"Invalid argument") return 1 ;; # systemd cannot parse the unit file.
  *) refuse "cannot tell whether the unit $UNIT is enabled: $last_line" ;;
  esac
}

remove_restore_unit() {
  [ -e "$UNIT_FILE" ] || return 0
  systemctl --quiet disable $UNIT
  rm "$UNIT_FILE"
  systemctl daemon-reload
}
