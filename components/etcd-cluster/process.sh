# shellcheck shell=sh
# Starts and stops the process of the etcd member NAME on this host, either as a systemd unit or
# unsupervised with nohup. member.sh includes this file after common.sh and install.sh.
#
# Variables:
#   ADDRESS                 IPv4 address of the member
#   CLIENT_PORT, PEER_PORT  TCP ports of the member
#   SUPERVISOR              systemd or nohup
#   V2                      yes if the member serves the v2 API, otherwise no
#   TLS                     folder with the certificates (etcdctl.sh); empty without TLS
#   FLAGS                   additional etcd flags; may be empty
#   OWNER                   project/stack; may be empty
# shellcheck source=components/etcd-cluster/names.sh
. ./names.sh

PID_FILE=/run/$UNIT.pid
NO_DATA_ADVICE="The etcd data is gone or unreadable. Mount its disk, or run pulumi up"

# Prints the --initial-cluster flags of the member's first start. etcd ignores these flags once it
# has data, so they are never updated.
bootstrap() { cat "$STATE/bootstrap"; }

# Prints etcd's arguments: first the flags that the original tutorial uses, in the tutorial's order,
# then the remaining flags.
arguments() {
  client=$(scheme)://$ADDRESS:$CLIENT_PORT
  peer=$(scheme)://$ADDRESS:$PEER_PORT
  echo "--name $NAME --initial-advertise-peer-urls $peer --listen-peer-urls $peer" \
    "--listen-client-urls $client,$(scheme)://127.0.0.1:$CLIENT_PORT --advertise-client-urls $client" \
    "$(bootstrap)" \
    "--data-dir $STATE/data$(v2_flag "$(program_folder)")$(tls_flags)${FLAGS:+ $FLAGS}"
}

# Prints etcd's TLS flags. The flags point to a copy of the certificates, because only root can read
# the originals.
tls_flags() {
  [ -n "$TLS" ] || return 0
  own=$STATE/tls
  echo " --cert-file $own/cert.pem --key-file $own/key.pem --trusted-ca-file $own/ca.pem --client-cert-auth" \
    "--peer-cert-file $own/cert.pem --peer-key-file $own/key.pem --peer-trusted-ca-file $own/ca.pem --peer-client-cert-auth" \
    "--peer-cert-allowed-cn $MEMBER_CN"
}

copy_line() { [ -z "$TLS" ] || printf '\nExecStartPre=+/bin/sh -c "%s"\n' "$(copy_certificates)"; }

# Prints an ExecStartPre line that keeps a member from starting after its data is lost. An empty
# member has forgotten which writes it acknowledged, so a quorum that includes this member could
# lose committed writes.
guard_line() {
  printf 'ExecStartPre=/bin/sh -c "[ -d %s/data/member ] || [ -e %s ] || { echo %s; exit 1; }"\n' "$STATE" "$MAY_BE_EMPTY" "$NO_DATA_ADVICE"
}

# Prints the member's systemd unit. The unit becomes ready only when the cluster has a quorum, which
# can take long in a new cluster, so there is no start timeout and no restart limit. The stop
# timeout is short because a stopping leader tries to transfer its leadership, and would wait for 7
# seconds when all members stop together.
unit() {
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
Environment=$(architecture_variable)
Environment=NO_PROXY=*$(copy_line)
$(guard_line)
ExecStart=$(program_folder)/etcd $(arguments)
Restart=always
RestartSec=1
TimeoutStartSec=infinity
TimeoutStopSec=3
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
EOF
}

nohup_pid() {
  pid=$(cat "$PID_FILE" 2>/dev/null) || return
  { tr '\0' ' ' <"/proc/$pid/cmdline"; } 2>/dev/null | grep -Fq -- "etcd --name $NAME " && echo "$pid"
}

unit_state() { systemctl is-active "$UNIT" 2>/dev/null || :; }
main_pid() { systemctl show -p MainPID --value "$UNIT" 2>/dev/null; }

# Succeeds if the member is running, or if systemd is still trying to start the member.
is_started() { nohup_pid >/dev/null || unit_state | grep -Eqx 'active|activating'; }

running() {
  nohup_pid >/dev/null && return
  case $(unit_state) in
  active) ;;
  activating) keeps_process ;;
  *) return 1 ;;
  esac
}

# Succeeds if the unit's main process stays the same for one second. systemd reports "activating"
# both while etcd waits for a quorum and during a crash loop, and this test tells the two apart.
keeps_process() { first_pid=$(main_pid) && [ "$first_pid" != 0 ] && sleep 1 && [ "$(main_pid)" = "$first_pid" ]; }

stop_nohup() {
  if pid=$(nohup_pid); then
    kill "$pid"
    timeout 3 tail --pid="$pid" -f /dev/null || { kill -9 "$pid" && timeout 10 tail --pid="$pid" -f /dev/null; }
  fi
  rm -f "$PID_FILE"
}

# Stops the member and fails unless the stop is confirmed, so that the caller can safely copy or
# delete the data.
stop() {
  [ ! -e "$UNIT_FILE" ] || systemctl stop "$UNIT" || :
  stop_nohup
  if is_started; then refuse "it could not be stopped, so its data was left unchanged"; fi
  [ ! -e "$UNIT_FILE" ] || [ "$(main_pid)" = 0 ] ||
    refuse "systemd does not confirm that it has stopped, so its data was left unchanged"
}

stop_systemd() {
  [ -e "$UNIT_FILE" ] || return 0
  systemctl --quiet disable --now "$UNIT" 2>/dev/null
  rm -f "$UNIT_FILE" "$UNIT_FILE.old" "$UNIT_FILE.new"
  systemctl daemon-reload
  systemctl reset-failed "$UNIT" 2>/dev/null || true
}

# Succeeds if the member is already running with the wanted unit file. If only comments differ, such
# as the owner mark, the file is updated without a restart.
unchanged_systemd() {
  # The caller's `if` switches `set -e` off.
  unit >"$UNIT_FILE.new" || exit
  # The units of earlier releases give other advice, which is no reason for a restart.
  [ ! -e "$UNIT_FILE" ] || sed -i "s/echo The etcd data is gone[^;]*;/echo $NO_DATA_ADVICE;/" "$UNIT_FILE" || exit
  same_settings "$UNIT_FILE.new" "$UNIT_FILE" && running || return
  mv "$UNIT_FILE.new" "$UNIT_FILE" || exit
  systemctl daemon-reload || exit
  systemctl --quiet enable "$UNIT" || exit
}

holds_systemd() {
  [ "$(unit)" = "$(cat "$UNIT_FILE" 2>/dev/null)" ] || drifted "its unit $UNIT_FILE is missing or was changed"
  shown=$(systemctl show -p ActiveState -p UnitFileState "$UNIT")
  case $shown in
  *ActiveState=active*) ;;
  *ActiveState=activating*) keeps_process || drifted "it exits at each start; journalctl -u $UNIT says why" ;;
  *) drifted "it does not run" ;;
  esac
  case $shown in *UnitFileState=enabled*) ;; *) drifted "it would not start with its host" ;; esac
}

start_systemd() {
  stop_nohup
  unit >"$UNIT_FILE.new"
  if [ -e "$UNIT_FILE" ]; then mv "$UNIT_FILE" "$UNIT_FILE.old"; fi
  mv "$UNIT_FILE.new" "$UNIT_FILE"
  arguments >"$STATE/arguments"
  systemctl daemon-reload
  systemctl --quiet enable "$UNIT"
  systemctl stop "$UNIT"
  # Reset systemd's restart counter, because gave_up treats any restart as a failed start. Restarts
  # under the member's old settings say nothing about the new settings.
  systemctl reset-failed "$UNIT" 2>/dev/null || true
  # Do not wait for the unit to become ready, because that needs a quorum and the other members may
  # not have started yet.
  systemctl start --no-block "$UNIT"
}

unchanged_nohup() {
  [ "$(arguments)" = "$(cat "$STATE/arguments" 2>/dev/null)" ] && nohup_pid >/dev/null &&
    { [ -z "$TLS" ] || diff -r "$TLS" "$STATE/tls" >/dev/null; }
}

holds_nohup() { nohup_pid >/dev/null || drifted "it does not run"; }

start_nohup() {
  stop_systemd
  stop_nohup
  arguments >"$STATE/arguments"
  [ -z "$TLS" ] || sh -c "$(copy_certificates)"
  # shellcheck disable=SC2046 # one word a flag
  env $(architecture_variable) NO_PROXY='*' setsid nohup "$(program_folder)/etcd" $(arguments) </dev/null >>"$LOG" 2>&1 &
  echo $! >"$PID_FILE"
}

gave_up() {
  if [ "$SUPERVISOR" = systemd ]; then [ "$(systemctl show -p NRestarts --value "$UNIT")" -gt 0 ]; else ! kill -0 "$(cat "$PID_FILE")" 2>/dev/null; fi
}

# Waits until the member listens on its peer port, and rolls back if the member exits. The client
# port cannot be used for this, because etcd serves clients only once there is a quorum.
await_listening() {
  for _ in $(seq 150); do
    if [ -n "$(ss -H -ltn "src $ADDRESS and sport = :$PEER_PORT")" ]; then return; fi
    if gave_up; then break; fi
    sleep 0.1
  done
  echo "etcd member $NAME: it does not stay up; its last lines:" >&2
  last_lines >&2
  roll_back
  return 1
}

# Restores the previous systemd unit and restarts the member with the same data, after the member
# failed to start with a new configuration.
roll_back() {
  [ -e "$UNIT_FILE.old" ] || return 0
  mv "$UNIT_FILE.old" "$UNIT_FILE"
  systemctl daemon-reload
  systemctl restart --no-block "$UNIT"
  echo "etcd member $NAME: the previous configuration was restored" >&2
}
