# shellcheck source-path=components/etcd/scripts
# Runs the etcd member NAME as a systemd unit. process.sh includes this file.
#
# Variables:
#   tls_folder  folder with the certificates (etcdctl.sh); empty without TLS
#   OWNER       project/stack; may be empty
. ./common.sh
. ./systemctl.sh

NO_DATA_ADVICE="The etcd data is gone or unreadable. Mount its disk, or run pulumi up"

start_systemd() {
  local arguments
  stop_nohup
  arguments=$(print_etcd_arguments) || return
  print_unit >"$UNIT_FILE.new" || return
  if [ -e "$UNIT_FILE" ]; then mv "$UNIT_FILE" "$UNIT_FILE.old"; fi
  mv "$UNIT_FILE.new" "$UNIT_FILE"
  echo "$arguments" >"$STATE/arguments"
  enable_unit
  systemctl stop "$UNIT"
  # Reset systemd's restart counter, because has_etcd_exited treats any restart as a failed start.
  # Restarts under the member's old settings say nothing about the new settings.
  systemctl reset-failed "$UNIT" 2>/dev/null || :
  # Do not wait for the unit to become ready, because that needs a quorum and the other members may
  # not have started yet.
  systemctl start --no-block "$UNIT"
}

# The unit becomes ready only when the cluster has a quorum, which can take long in a new cluster,
# so there is no start timeout and no restart limit.
print_unit() {
  local architecture_variable preparations folder arguments
  architecture_variable=$(print_architecture_variable) || return
  preparations=$(print_start_preparations)
  folder=$(print_program_folder) || return
  arguments=$(print_etcd_arguments) || return
  cat <<EOF
# Owner: ${OWNER-}
[Unit]
Description=etcd member $NAME
Documentation=https://etcd.io/docs
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
Type=notify
DynamicUser=yes
StateDirectory=$UNIT
StateDirectoryMode=0700
Environment=$architecture_variable
Environment=NO_PROXY=*
$preparations
ExecStart=$folder/etcd $arguments
Restart=always
RestartSec=1
TimeoutStartSec=infinity
TimeoutStopSec=$STOP_SEC
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
EOF
}

# Prints the unit's ExecStartPre lines. The last line keeps a member from starting after its data is
# lost. An empty member has forgotten which writes it acknowledged, so a quorum that includes this
# member could lose committed writes.
print_start_preparations() {
  local may_start="[ -d $STATE/data/member ] || [ -e $MAY_BE_EMPTY ]"
  if [ -n "$tls_folder" ]; then
    echo "ExecStartPre=+/bin/sh -c \"$(print_certificate_copy_command)\""
  fi
  echo "ExecStartPre=/bin/sh -c \"$may_start || { echo $NO_DATA_ADVICE; exit 1; }\""
}

enable_unit() {
  systemctl daemon-reload
  systemctl --quiet enable "$UNIT"
}

# Succeeds if the installed unit needs no restart to become the wanted unit.
has_wanted_unit() {
  local wanted installed
  wanted=$(print_unit) || exit
  wanted=$(print_unit_settings "$wanted") || exit
  installed=$(print_file_if_present "$UNIT_FILE") || exit
  installed=$(print_unit_settings "$installed") || exit
  [ "$installed" = "$wanted" ]
}

# print_unit_settings TEXT: leaves out the parts of a unit that are no reason for a restart. These
# are comments, such as the owner mark, the advice, which differs in earlier releases, and the stop
# timeout, which systemd applies to a running process too.
print_unit_settings() {
  echo "$1" | sed '/^#/d; /^TimeoutStopSec=/d; s/echo The etcd data is gone[^;]*;//'
}

update_unit_without_restart() {
  print_unit >"$UNIT_FILE.new"
  mv "$UNIT_FILE.new" "$UNIT_FILE"
  enable_unit
}

# Restores the previous systemd unit and restarts the member with the same data, after the member
# failed to start with a new configuration.
roll_back_unit() {
  [ -e "$UNIT_FILE.old" ] || return 0
  mv "$UNIT_FILE.old" "$UNIT_FILE"
  systemctl daemon-reload
  systemctl restart --no-block "$UNIT"
  echo "etcd member $NAME: the previous configuration was restored" >&2
}

remove_unit() {
  [ -e "$UNIT_FILE" ] || return 0
  systemctl --quiet disable --now "$UNIT" 2>/dev/null
  rm -f "$UNIT_FILE" "$UNIT_FILE.old" "$UNIT_FILE.new"
  systemctl daemon-reload
  systemctl reset-failed "$UNIT" 2>/dev/null || :
}

holds_systemd() {
  local wanted installed enablement
  if ! wanted=$(print_unit); then
    # print_unit asks the etcd binary for its version, and a damaged binary also stops the member.
    holds_unit_process
    exit 1
  fi
  installed=$(print_file_if_present "$UNIT_FILE") || exit
  [ "$installed" = "$wanted" ] || drifted "its unit $UNIT_FILE is missing or was changed"
  holds_unit_process
  enablement=$(print_unit_property "$UNIT" UnitFileState) || exit
  case $enablement in
  enabled*) ;;
  *) drifted "it would not start with its host" ;;
  esac
}

holds_unit_process() {
  local state
  state=$(print_unit_state) || exit
  case $state in
  active) ;;
  activating) has_stable_process || drifted "it exits at each start; journalctl -u $UNIT says why" ;;
  *) drifted "it does not run" ;;
  esac
}

# Succeeds if the unit's main process stays the same for one second. systemd reports "activating"
# both while etcd waits for a quorum and during a crash loop, and this test tells the two apart.
has_stable_process() {
  local first_pid second_pid
  first_pid=$(print_main_pid) || exit
  [ "$first_pid" != 0 ] || return 1
  sleep 1 || exit
  second_pid=$(print_main_pid) || exit
  [ "$second_pid" = "$first_pid" ]
}

print_unit_state() { print_unit_property "$UNIT" ActiveState; }

# Prints 0 if the unit has no process.
print_main_pid() { print_unit_property "$UNIT" MainPID; }
