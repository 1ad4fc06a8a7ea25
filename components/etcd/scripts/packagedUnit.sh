# shellcheck source-path=components/etcd/scripts
# Keeps etcd.service, the unit of the distribution's etcd package, from running. That unit listens
# on etcd's default ports, and a package update may enable it, so the unit is masked while this host
# has a member. install.sh includes this file.
#
# Variables:
#   CLIENT_PORT, PEER_PORT  TCP ports of the member
. ./systemctl.sh

# This file exists if dockernet masked etcd.service.
MASK_RECORD=/var/lib/dockernet-etcd.masked
# This path holds either the symlink to /dev/null that masks etcd.service, or an etcd.service that
# the host's administrator wrote.
UNIT_OVERRIDE=/etc/systemd/system/etcd.service
PACKAGED_SETTINGS=/etc/default/etcd
PACKAGED_DATA=/var/lib/etcd/default

keep_packaged_unit_off() {
  if is_packaged_unit_stray; then stop_stray_unit; fi
  is_mask_missing || return 0
  if is_etcd_package_only_ours; then systemctl disable --quiet etcd.service; fi
  mask_packaged_unit
}

holds_packaged_unit() {
  if is_mask_missing; then drifted "etcd.service is not masked, and may take its ports"; fi
}

mask_packaged_unit() {
  local output
  : >"$MASK_RECORD"
  # Show systemctl's output only on failure: before the etcd package is installed, systemctl warns
  # that the unit does not exist, even with --quiet.
  output=$(systemctl mask --quiet etcd.service 2>&1) ||
    refuse "etcd.service could not be masked: $output"
}

unmask_packaged_unit() {
  [ -e "$MASK_RECORD" ] || return 0
  systemctl unmask --quiet etcd.service
  rm "$MASK_RECORD"
}

# Succeeds if etcd.service occupies the member's ports only as a side effect of dockernet installing
# the package: the unit runs, but nobody has configured it.
is_packaged_unit_stray() {
  has_data || return 1
  has_default_port || return 1
  is_etcd_package_ours || return 1
  is_packaged_unit_running || return 1
  ! is_packaged_unit_configured
}

# Clients may have mistaken the stray etcd for dockernet's member and written keys to it. So its
# data is deleted only if the data was created after the member and no client ever wrote to it.
stop_stray_unit() {
  local status
  status=$(print_stray_status) || :
  systemctl stop etcd.service
  echo "$SUBJECT: stopped etcd.service of the package etcd-server, which had taken its port" >&2
  if is_stray_data_disposable "$status"; then
    rm -r "$PACKAGED_DATA"
  else
    echo "$SUBJECT: keys that were written to it meanwhile stay in $PACKAGED_DATA" >&2
  fi
}

print_stray_status() {
  # shellcheck disable=SC2034 # used by call_etcdctl
  local tls_folder=
  call_etcdctl 5 /usr/bin/etcdctl 3 http://127.0.0.1:2379 endpoint status -w fields \
    2>/dev/null </dev/null
}

# is_stray_data_disposable STATUS: STATUS has the fields of `endpoint status`. The revision counts
# only v3 writes. Users and v2 writes show up in the Raft index, which etcd itself advances by two
# entries per term.
is_stray_data_disposable() {
  is_etcd_package_only_ours || return 1
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -nt
  [ "$PACKAGED_DATA" -nt "${STATE:?}/bootstrap" ] || return 1
  echo "$1" | awk -F '[" :]+' '
    { field[$2] = $3 }
    END {
      entries = field["RaftIndex"]
      exit !(field["Revision"] == 1 && entries > 0 && entries == 2 * field["RaftTerm"])
    }'
}

is_mask_missing() {
  local enablement
  enablement=$(print_packaged_enablement) || exit
  has_word "enabled disabled masked-runtime" "${enablement:-none}" || return 1
  has_default_port && is_packaged_unit_maskable
}

# An etcd.service that the host's administrator uses is left alone.
is_packaged_unit_maskable() {
  local enablement
  has_program systemctl || return 1
  if [ -e "$UNIT_OVERRIDE" ] || is_packaged_unit_running; then return 1; fi
  enablement=$(print_packaged_enablement) || exit
  [ "$enablement" != enabled ] || ! is_packaged_unit_configured
}

# Prints the answer of `systemctl is-enabled`, such as enabled, disabled or masked. That command
# also fails for a disabled unit, so its text decides: an answer is one word. For a missing unit,
# older versions of systemd print an error instead of not-found.
print_packaged_enablement() {
  local output answer
  output=$(LC_ALL=C systemctl is-enabled etcd.service 2>&1) || :
  answer=${output##*"$NEWLINE"}
  case $answer in
  *"unit file state"*"No such file or directory") echo not-found ;;
  "" | *" "*)
    is_booted_with_systemd || return 0
    refuse "cannot tell whether etcd.service is enabled: ${answer:-no answer}" 3
    ;;
  *) echo "$answer" ;;
  esac
}

is_packaged_unit_running() {
  local state
  state=$(print_unit_property etcd.service ActiveState) || exit
  case $state in inactive | failed | "") return 1 ;; esac
}

is_packaged_unit_configured() {
  local settings
  if [ -f "$UNIT_OVERRIDE" ] || [ -d "$UNIT_OVERRIDE.d" ]; then return 0; fi
  settings=$(print_file_if_present "$PACKAGED_SETTINGS") || exit
  matches "$settings" '^[[:space:]]*[A-Z]'
}

has_default_port() {
  local ports="${CLIENT_PORT:?} ${PEER_PORT:?}"
  has_word "$ports" 2379 || has_word "$ports" 2380
}

# Succeeds if dockernet has installed the package etcd-server.
is_etcd_package_ours() { is_etcd_package_listed installed; }

# Succeeds if, in addition, the package has no settings or data of anybody else.
is_etcd_package_only_ours() { is_etcd_package_ours && ! is_etcd_package_listed shared; }

# is_etcd_package_listed LIST: LIST is a file of the package ledger (packages.sh).
is_etcd_package_listed() {
  local listed_packages
  listed_packages=$(print_file_if_present "${LEDGER:?}/$1") || exit
  has_line "$listed_packages" etcd-server
}
