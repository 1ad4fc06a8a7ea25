# shellcheck source-path=components/etcd/scripts
# Runs the etcd member NAME in the background without a supervisor, as the tutorial does. process.sh
# includes this file.
#
# Variable:
#   tls_folder  folder with the certificates (etcdctl.sh); empty without TLS
. ./common.sh

PID_FILE=/run/$UNIT.pid

start_nohup() {
  local architecture_variable folder arguments
  architecture_variable=$(print_architecture_variable) || return
  folder=$(print_program_folder) || return
  arguments=$(print_etcd_arguments) || return
  remove_unit
  stop_nohup
  echo "$arguments" >"$STATE/arguments"
  copy_certificates_for_etcd
  # shellcheck disable=SC2086 # one word a flag
  env $architecture_variable NO_PROXY='*' setsid nohup "$folder/etcd" $arguments \
    </dev/null >>"$LOG" 2>&1 &
  echo $! >"$PID_FILE"
}

stop_nohup() {
  local pid
  pid=$(print_nohup_pid) || exit
  if [ -n "$pid" ]; then end_process "$pid"; fi
  rm -f "$PID_FILE"
}

holds_nohup() { has_nohup_process || drifted "it does not run"; }

has_nohup_process() {
  local pid
  pid=$(print_nohup_pid) || exit
  [ -n "$pid" ]
}

# Prints the member's process id, or nothing if that process has ended or is now another program.
print_nohup_pid() {
  local pid command_line
  pid=$(print_file_if_present "$PID_FILE") || return
  [ -n "$pid" ] || return 0
  if command_line=$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline"); then
    if contains "$command_line" "etcd --name $NAME "; then echo "$pid"; fi
  elif [ -e "/proc/$pid" ]; then
    refuse "cannot tell whether it runs, because /proc/$pid/cmdline cannot be read" 3
  fi
}

has_wanted_arguments() {
  local wanted last_used
  wanted=$(print_etcd_arguments) || exit
  last_used=$(print_file_if_present "$STATE/arguments") || exit
  [ "$last_used" = "$wanted" ]
}

# Succeeds if etcd's copy of the certificates is up to date.
has_wanted_certificates() {
  local file wanted copied
  [ -n "$tls_folder" ] || return 0
  for file in ca.pem cert.pem key.pem; do
    wanted=$(cat "$tls_folder/$file") || exit
    copied=$(print_file_if_present "$STATE/tls/$file") || exit
    [ "$copied" = "$wanted" ] || return 1
  done
}
