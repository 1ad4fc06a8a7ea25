# shellcheck source-path=components/swarm/cluster
# Installs and removes a systemd unit that runs reattach.sh after each start of the Docker engine.
# Installing the unit does not restart the engine.
#
# Variables:
#   REATTACH         the text of reattach.sh, which starts the containers that the engine failed to
#                    attach to a swarm network
#   COMPOSE_PROJECT  if set, the unit starts only this project's containers, and only on a host that
#                    lacks the unit for all containers
. ./dockerService.sh

REATTACH_NAME=dockernet-swarm-reattach
REATTACH_UNIT=$REATTACH_NAME${COMPOSE_PROJECT:+-$COMPOSE_PROJECT}.service
REATTACH_UNIT_FILE=/etc/systemd/system/$REATTACH_UNIT
REATTACH_SCRIPT=/var/lib/${REATTACH_UNIT%.service}.sh

add_reattach_unit() {
  local unit_text
  is_engine_run_by_systemd || return 0
  unit_text=$(print_reattach_unit) || exit
  # The unit may run for hours, and sh reads a script while it runs. So replace the file instead of
  # overwriting its text.
  printf '%s\n' "${REATTACH:?}" >"$REATTACH_SCRIPT.new"
  mv "$REATTACH_SCRIPT.new" "$REATTACH_SCRIPT"
  printf '%s\n' "$unit_text" >"$REATTACH_UNIT_FILE"
  systemctl --quiet enable "$REATTACH_UNIT"
}

# PartOf stops the unit together with the engine. Otherwise the unit's requests to docker.socket
# would start an engine that someone has stopped on purpose.
print_reattach_unit() {
  local condition='' filter=''
  if [ -n "${COMPOSE_PROJECT-}" ]; then
    condition="ConditionPathExists=!/var/lib/$REATTACH_NAME.sh"
    filter="--filter label=com.docker.compose.project=$COMPOSE_PROJECT"
  fi
  cat <<EOT
[Unit]
Description=Start containers that Docker could not attach to a swarm network
After=docker.service
PartOf=docker.service
$condition
[Service]
ExecStart=/bin/sh $REATTACH_SCRIPT $filter
[Install]
WantedBy=docker.service
EOT
}

remove_reattach_unit() {
  rm -f "$REATTACH_SCRIPT.new" # An interrupted add_reattach_unit leaves this file.
  [ -e "$REATTACH_UNIT_FILE" ] || return 0
  systemctl --quiet disable --now "$REATTACH_UNIT"
  rm -f "$REATTACH_SCRIPT" "$REATTACH_UNIT_FILE"
  systemctl daemon-reload
}
