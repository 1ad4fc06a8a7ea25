# shellcheck source-path=components/overlay/engine
# The read-only checks of engine.sh, which describes the variables. The verb look calls
# check_engine, check_store and check_settings by name.
. ./daemon.sh
. ./registration.sh
. ./restart.sh

check_engine() {
  local upgrade_problem
  upgrade_problem=$(print_upgrade_problem) || exit
  [ -z "$upgrade_problem" ] || refuse "$upgrade_problem"
  check_engine_version
  check_no_swarm
  check_engine_unit
  check_no_foreign_store
}

# Prints a message if a cluster store is configured but Docker has been upgraded to 23.0 or later,
# and otherwise nothing. Reads the version from the dockerd binary, because the old version keeps
# running until the next restart.
print_upgrade_problem() {
  local start_command new_version
  [ -e "$DROP_IN" ] || return 0
  start_command=$(sed -n 's/^ExecStart=//p' "$DROP_IN") || return
  # shellcheck disable=SC2086 # the words of a command
  new_version=$(print_version_without_stores $start_command) || return
  [ -n "$new_version" ] || return 0
  echo "Docker was upgraded to $new_version, and has had no cluster stores since 23.0; reinstall 20.10, or remove the overlay (the lab etcd in its place keeps the keys)"
}

check_engine_version() {
  local format='{{.Server.Version}} {{.Server.APIVersion}}'
  local versions version api_version
  versions=$(timeout "${LOOK_SEC:-20}" docker version --format "$format" 2>/dev/null) ||
    refuse "it does not answer; start it first"
  version=${versions% *}
  api_version=${versions##* }
  has_cluster_stores "$version" "$api_version" ||
    refuse "it is version $version, and Docker dropped cluster stores in 23.0: use 20.10, or Swarm mode (the labs etcd and swarm in place of overlay)"
}

# has_cluster_stores VERSION API_VERSION: succeeds for an engine older than 23.0. If VERSION is not
# numeric, API_VERSION decides: Docker 23.0 introduced API 1.42.
has_cluster_stores() {
  local major api_minor
  major=$(echo "$1" | sed -n 's/^v\{0,1\}\([1-9][0-9]*\)\..*/\1/p') || exit
  if [ -n "$major" ]; then
    [ "$major" -le 20 ]
  else
    api_minor=$(echo "$2" | sed -n 's/^1\.\([0-9]\{1,\}\)$/\1/p') || exit
    [ "${api_minor:-42}" -lt 42 ]
  fi
}

check_no_swarm() {
  local swarm_state
  swarm_state=$(print_engine_info '{{.Swarm.LocalNodeState}}') ||
    refuse "it does not answer in time" 3
  [ "$swarm_state" = inactive ] ||
    refuse "it is in Swarm mode, which excludes a cluster store; leave the swarm first (docker swarm leave)"
}

check_engine_unit() {
  local unit_state
  # systemctl fails for an inactive unit and on a host without systemd, and both are refused below.
  unit_state=$(systemctl is-active docker.service) || :
  case $unit_state in
  active | reloading) ;;
  *activating) refuse "it is starting or stopping; wait, or see journalctl -u docker" ;;
  *) refuse "it is not run by systemd as docker.service" ;;
  esac
}

check_no_foreign_store() {
  local store
  store=$(print_cluster_store) || refuse "it does not answer in time" 3
  if [ -n "$store" ] && [ ! -e "$DROP_IN" ] && [ ! -e "$WANTED_DROP_IN" ]; then
    refuse "it has one already, ${store% *}, which was not set here"
  fi
}

# Refuses a cluster store configuration that belongs to another owner. An update skips this check,
# because earlier releases wrote no owner mark by default.
check_store() {
  local owners
  [ "${VERB-}" != update ] || return 0
  owners=$(print_owners) || exit
  [ -n "$owners" ] || return 0
  must_own "$owners" "rm -r $DROP_IN $STATE, then systemctl daemon-reload and systemctl restart docker"
}

check_settings() {
  local is_object='import json, sys; sys.exit(not isinstance(json.load(sys.stdin), dict))'
  has_settings "$CONFIG" || return 0
  has_program python3 ||
    refuse "the program python3 is missing (package python3), which edits $CONFIG for a restart"
  python3 -I -c "$is_object" <"$CONFIG" 2>/dev/null ||
    refuse "its settings in $CONFIG are not a JSON object; it does not start with them"
}

# Tests the connection to etcd with etcdctl, which reads certificates the same way as Docker. Docker
# would silently fall back to writing without TLS if the certificates were unusable. The body is a
# subshell, so its traps and variables end with it.
check_etcd() (
  require_program etcdctl etcd-client
  temporary_folder=
  trap 'rm -rf "$temporary_folder"' EXIT
  trap 'exit 143' TERM # dash skips the EXIT trap if a signal ends the shell.
  umask 077
  temporary_folder=$(mktemp -d) || exit
  if [ -n "$CERTIFICATE" ]; then
    write_certificates "$temporary_folder" "$CA" "$CERTIFICATE" "$KEY" # Sets tls_folder.
  fi
  check_etcd_version
  ask_etcd 2 ls / >/dev/null ||
    refuse "etcd at $ENDPOINT does not answer its v2 API; start it with --enable-v2"
)

check_etcd_version() {
  local status version
  status=$(ask_etcd 3 endpoint status) || refuse_unreachable_etcd
  version=$(echo "$status" | awk -F , '{ gsub(/ /, "", $3); print $3 }') || exit
  case $version in
  3.[345].*) ;;
  '') refuse_unreachable_etcd ;;
  *)
    refuse "etcd at $ENDPOINT is version $version, and a cluster store needs the v2 API of 3.3 to 3.5"
    ;;
  esac
}

refuse_unreachable_etcd() {
  local cause
  cause=$(print_tls_problem etcdctl "$ENDPOINT") || : # Empty unless the certificates are the cause.
  refuse "etcd does not answer at $ENDPOINT${cause:+: $cause}"
}
