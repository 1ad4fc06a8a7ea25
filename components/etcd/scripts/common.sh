# shellcheck source-path=components/etcd/scripts
# Paths and helper functions shared by all scripts that manage the etcd member NAME on this host.
#
# Variables:
#   SUPERVISOR  systemd or nohup
#   V2          yes if the member serves the v2 API, otherwise no
#   SLOWNESS    etcd's election timeout in seconds, rounded up; 1 by default
. ./etcdctl.sh
. ../../host/library/architecture.sh
. ../../host/library/text.sh

UNIT=dockernet-etcd-${NAME-}
UNIT_FILE=/etc/systemd/system/$UNIT.service
STATE=/var/lib/$UNIT
# With DynamicUser=, systemd keeps the etcd member's data under /var/lib/private, and the member's
# folder in /var/lib ($STATE) is a symlink to that data.
# shellcheck disable=SC2034 # used by the including scripts
PRIVATE=/var/lib/private/$UNIT
# shellcheck disable=SC2034 # used by the including scripts
LOG=/var/log/$UNIT.log
# While this file exists, the systemd unit allows the member to start without data.
# shellcheck disable=SC2034 # used by the including scripts
MAY_BE_EMPTY=$STATE/may-be-empty
# The certificates are stored outside the data folder, so that a member whose data folder is lost
# can still be restored.
CERTIFICATES=/etc/$UNIT
tls_folder=$(print_active_certificates "$CERTIFICATES")

# A slow disk or network needs a long election timeout, so time limits grow with that timeout.
EXTRA_SEC=$((${SLOWNESS:-1} - 1))
# How long etcd may take to stop, in seconds. etcd waits for the open v2 watches on each of its two
# client addresses, and for a new leader, each time for 5 s and two election timeouts.
STOP_SEC=$((30 + 6 * EXTRA_SEC))

# print_printable TEXT: prints TEXT on one line, without control characters.
print_printable() {
  local printable
  printable=$(printf %s "$1" | tr -cd '[:print:]') || return
  echo "$printable"
}

# print_deadline SEC: prints the time in SEC seconds, for is_past.
print_deadline() {
  local now
  now=$(date +%s) || return
  echo "$((now + $1))"
}

# is_past DEADLINE: exits the script if the clock cannot be read.
is_past() {
  local now
  now=$(date +%s) || exit
  [ "$now" -ge "$1" ]
}

# try_step COMMAND...: runs COMMAND in a subshell until its first failure, and sets step_exit_code.
# `COMMAND || …` would switch `set -e` off inside COMMAND.
try_step() {
  set +e
  (
    set -e
    "$@"
  )
  # shellcheck disable=SC2034 # used by the including scripts
  step_exit_code=$?
  set -e
}

# end_process PID: gives etcd time to save its data, and then kills the process.
end_process() {
  kill "$1" 2>/dev/null || : # The process may have just ended.
  if timeout "$STOP_SEC" tail --pid="$1" -s 0.05 -f /dev/null; then return 0; fi
  kill -9 "$1" 2>/dev/null || return 0
  timeout 10 tail --pid="$1" -s 0.05 -f /dev/null
}

# Prints the ETCD_UNSUPPORTED_ARCH assignment that etcd 3.4 needs to start on any architecture but
# amd64.
print_architecture_variable() {
  local architecture
  architecture=$(print_architecture) || return
  [ "$architecture" = amd64 ] || echo "ETCD_UNSUPPORTED_ARCH=$architecture"
}

# print_etcd_version PROGRAM
print_etcd_version() {
  local output
  output=$("$1" --version) || return
  echo "$output" | sed -n 's/^etcd Version: *//p'
}

# print_minor_version VERSION: prints 5 for 3.5.21.
print_minor_version() {
  local without_major="${1#*.}"
  echo "${without_major%%.*}"
}

# print_v2_flag FOLDER: prints the flag, if any, that makes the etcd binary in FOLDER follow the
# variable V2. The v2 API is on by default in 3.3, off by default in 3.4 and 3.5, and removed in
# 3.6. A missing binary is no error, because the drift probe must go on to report the member.
print_v2_flag() {
  local version
  [ -x "$1/etcd" ] || return 0
  version=$(print_etcd_version "$1/etcd") || return
  case ${V2:?}-$(print_minor_version "$version") in
  yes-[45]) echo "--enable-v2" ;;
  no-3) echo "--enable-v2=false" ;;
  esac
}

# Prints the folder of the etcd version that was last installed for the member, if there is any.
print_last_program_folder() { [ ! -e "$STATE/program" ] || tail -n 1 "$STATE/program"; }

# Prints the command line that the member was last started with.
print_last_command() {
  local folder arguments
  if [ -e "$UNIT_FILE" ]; then
    sed -n 's/^ExecStart=//p' "$UNIT_FILE"
    return
  fi
  folder=$(print_last_program_folder) || return
  arguments=$(print_file_if_present "$STATE/arguments") || return
  echo "$folder/etcd $arguments"
}

# Recreates a missing $STATE/bootstrap by extracting the --initial-cluster flags from the member's
# last command line.
restore_bootstrap_flags() {
  local pattern='--initial-cluster-token .* --initial-cluster-state [a-z]*'
  local last_command flags
  [ ! -e "$STATE/bootstrap" ] || return 0
  last_command=$(print_last_command) || return
  flags=$(echo "$last_command" | sed -n "s/.* \\($pattern\\) .*/\\1/p") || return
  echo "$flags" >"$STATE/bootstrap"
}

# Prints a shell command that copies the certificates to a folder that etcd's non-root user can
# read. The command is printed instead of run, because the systemd unit also uses it in
# ExecStartPre.
print_certificate_copy_command() {
  echo "rm -rf $STATE/tls && cp -R $tls_folder/. $STATE/tls &&" \
    "chown -R --reference=$STATE/. $STATE/tls"
}

copy_certificates_for_etcd() { [ -z "$tls_folder" ] || sh -c "$(print_certificate_copy_command)"; }
