# shellcheck shell=sh
# The systemd unit that runs REATTACH, the text of reattach.sh, after each start of the engine.
# Adding it restarts nothing.

REATTACH_UNIT=dockernet-swarm-reattach.service
REATTACH_SCRIPT=/var/lib/dockernet-swarm-reattach.sh

add_reattach_unit() {
  # An engine need not be run by systemd.
  systemctl --quiet is-active docker.service 2>/dev/null || return 0
  printf '%s\n' "${REATTACH:?}" >"$REATTACH_SCRIPT"
  # Without PartOf, its requests to docker.socket would start an engine that someone has stopped.
  cat >"/etc/systemd/system/$REATTACH_UNIT" <<EOT
[Unit]
Description=Start containers that Docker could not attach to a swarm network
After=docker.service
PartOf=docker.service
[Service]
ExecStart=/bin/sh $REATTACH_SCRIPT
[Install]
WantedBy=docker.service
EOT
  systemctl --quiet enable "$REATTACH_UNIT"
}

remove_reattach_unit() {
  systemctl cat "$REATTACH_UNIT" >/dev/null 2>&1 || return 0
  systemctl --quiet disable --now "$REATTACH_UNIT"
  rm -f "$REATTACH_SCRIPT" "/etc/systemd/system/$REATTACH_UNIT"
  systemctl daemon-reload
}
