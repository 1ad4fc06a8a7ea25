# shellcheck shell=sh
# Installs and removes the systemd unit that runs restore.sh. Neither restarts the engine.
#
# Variable:
#   RESTORE  the text of restore.sh

UNIT=dockernet-guard.service
UNIT_FILE=/etc/systemd/system/$UNIT
ENGINES="docker.service snap.docker.dockerd.service"
FIREWALLS="firewalld.service ufw.service nftables.service netfilter-persistent.service iptables.service ip6tables.service"

has_systemd() { [ -d /run/systemd/system ]; }

has_unit() { [ -s "${STATE:?}/restore.sh" ] && systemctl --quiet is-enabled $UNIT 2>/dev/null; }

add_unit() {
  echo "${RESTORE:?}" >"$STATE/restore.sh"
  # A starting firewall may flush all rules. The unit does not remain active, so each start of a
  # firewall or of the engine runs the unit again. With PartOf instead, systemd would refuse to
  # restart firewalld, which conflicts with other firewalls.
  cat >$UNIT_FILE <<EOT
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
  # systemctl remarks on each of these units that the host lacks.
  said=$(systemctl enable $UNIT 2>&1) || refuse "the unit $UNIT could not be enabled: $(echo "$said" | tail -n 1)"
  sync $UNIT_FILE "$STATE"/*
}

remove_unit() {
  [ -e $UNIT_FILE ] || return 0
  systemctl --quiet disable $UNIT
  rm $UNIT_FILE
  systemctl daemon-reload
}
