# shellcheck shell=sh
# Paths and helper functions shared by all scripts that manage the etcd member NAME on this host.
#
# Variables:
#   SUPERVISOR  systemd or nohup
#   V2          yes if the member serves the v2 API, otherwise no
# shellcheck source=components/etcd-cluster/etcdctl.sh
. ./etcdctl.sh
# shellcheck source=components/host-script/architecture.sh
. ../host-script/architecture.sh

UNIT=dockernet-etcd-${NAME-}
UNIT_FILE=/etc/systemd/system/$UNIT.service
# shellcheck disable=SC2034 # used by the including scripts
STATE=/var/lib/$UNIT
# With DynamicUser=, systemd keeps the etcd member's data under /var/lib/private, and the member's
# folder in /var/lib ($STATE) is a symlink to that data.
# shellcheck disable=SC2034 # used by the including scripts
PRIVATE=/var/lib/private/$UNIT
LOG=/var/log/$UNIT.log
# While this file exists, the systemd unit allows the member to start without data.
# shellcheck disable=SC2034 # used by the including scripts
MAY_BE_EMPTY=$STATE/may-be-empty
# The certificates are stored outside the data folder, so that a member whose data folder is lost
# can still be restored.
CERTIFICATES=/etc/$UNIT
TLS=$(certificates_of "$CERTIFICATES")

printable() { tr -cd '[:print:]'; }

# Prints the last ten lines of the member's log. Skips etcd's usage text, which would push out the
# line that names a wrong flag.
last_lines() {
  if [ "${SUPERVISOR:?}" = systemd ]; then
    journalctl -u "$UNIT" -n 100 -o cat --no-pager 2>/dev/null
  else
    tail -n 100 "$LOG"
  fi | grep -Ev '^( |Usage:|$)' | tail -n 10
}

# Prints the ETCD_UNSUPPORTED_ARCH assignment that etcd 3.4 needs to start on any architecture but
# amd64.
architecture_variable() { [ "$(print_architecture)" = amd64 ] || echo "ETCD_UNSUPPORTED_ARCH=$(print_architecture)"; }

version_of() { "$1" --version | sed -n 's/^etcd Version: *//p'; }

# minor VERSION: prints the minor version, for example 5 for 3.5.21.
minor() { echo "$1" | cut -d . -f 2; }

# v2_flag FOLDER: prints the flag, if any, that makes the etcd binary in FOLDER follow the variable
# V2. The v2 API is on by default in 3.3, off by default in 3.4 and 3.5, and removed in 3.6.
v2_flag() {
  case ${V2:?}-$(minor "$(version_of "$1/etcd")") in
  yes-[45]) echo " --enable-v2" ;;
  no-3) echo " --enable-v2=false" ;;
  esac
}

# Prints the command line that the member was last started with.
last_command() {
  if [ -e "$UNIT_FILE" ]; then
    sed -n 's/^ExecStart=//p' "$UNIT_FILE"
  else
    echo "$(tail -n 1 "$STATE/program")/etcd $(cat "$STATE/arguments")"
  fi
}

# Recreates a missing $STATE/bootstrap by extracting the --initial-cluster flags from the member's
# last command line.
keep_bootstrap() {
  [ ! -e "$STATE/bootstrap" ] || return 0
  started_with=$(last_command)
  echo "$started_with" | sed -n 's/.* \(--initial-cluster-token .* --initial-cluster-state [a-z]*\) .*/\1/p' >"$STATE/bootstrap"
}

# Prints a shell command that copies the certificates to a folder that etcd's non-root user can
# read. The command is printed instead of run, because the systemd unit also uses it in
# ExecStartPre.
copy_certificates() { echo "rm -rf $STATE/tls && cp -R $TLS/. $STATE/tls && chown -R --reference=$STATE/. $STATE/tls"; }
