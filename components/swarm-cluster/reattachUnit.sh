# shellcheck shell=sh
# Installs and removes a systemd unit that runs reattach.sh after each start of the Docker engine.
# Installing the unit does not restart the engine.
#
# Variables:
#   REATTACH  the text of reattach.sh, which starts the containers that the engine failed to attach
#             to a swarm network
#   COMPOSE_PROJECT  if set, the unit starts only this project's containers, and only on a host that
#             lacks the unit for all containers

REATTACH_NAME=dockernet-swarm-reattach
REATTACH_UNIT=$REATTACH_NAME${COMPOSE_PROJECT:+-$COMPOSE_PROJECT}.service
REATTACH_SCRIPT=/var/lib/${REATTACH_UNIT%.service}.sh

add_reattach_unit() {
  # Skip the unit if systemd does not run this host's Docker engine.
  systemctl --quiet is-active docker.service 2>/dev/null || return 0
  printf '%s\n' "${REATTACH:?}" >"$REATTACH_SCRIPT"
  # PartOf stops the unit together with the engine. Otherwise the unit's requests to docker.socket
  # would start an engine that someone has stopped on purpose.
  cat >"/etc/systemd/system/$REATTACH_UNIT" <<EOT
[Unit]
Description=Start containers that Docker could not attach to a swarm network
After=docker.service
PartOf=docker.service
${COMPOSE_PROJECT:+ConditionPathExists=!/var/lib/$REATTACH_NAME.sh}
[Service]
ExecStart=/bin/sh $REATTACH_SCRIPT ${COMPOSE_PROJECT:+--filter label=com.docker.compose.project=$COMPOSE_PROJECT}
[Install]
WantedBy=docker.service
EOT
  systemctl --quiet enable "$REATTACH_UNIT"
}

remove_reattach_unit() {
  [ -e "/etc/systemd/system/$REATTACH_UNIT" ] || return 0
  systemctl --quiet disable --now "$REATTACH_UNIT"
  rm -f "$REATTACH_SCRIPT" "/etc/systemd/system/$REATTACH_UNIT"
  systemctl daemon-reload
}
