# shellcheck source-path=components/overlay/engine
# Configures this host's Docker engine to store its networks in an etcd cluster, by adding a systemd
# drop-in to docker.service.
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   look NAME...  runs read-only checks (look.sh): engine, settings, and store, which needs OWNER
#   owned         prints the owner of this host's cluster store configuration (owned.sh); needs no
#                 variables
#
# Variables of check and up:
#   ENDPOINT              client URL of an etcd member
#   CLUSTER               token of the etcd cluster
#   ADDRESS, PORT         address and port that the engine advertises to the other engines
#   BOOT_SEC              how long a starting engine waits for etcd, in seconds
#   LAUNCH, STARTED       text of launch.sh and started.sh, which docker.service runs
#   CA, CERTIFICATE, KEY  TLS credentials in PEM; all empty for an endpoint without TLS
#   LISTEN                additional sockets for the engine to listen on; may be empty
#   OWNER                 project/stack. down also reads OWNER, and removes any owner's
#                         configuration if OWNER is unset
. ../../host/library/ownEngine.sh
. ../../host/library/prelude.sh
. ../../host/library/look.sh
. ../../host/library/owned.sh
. ../../host/library/text.sh
. ../../etcd/scripts/etcdctl.sh
. ./checks.sh
. ./dropIn.sh
. ./gossipGroups.sh
. ./gwbridge.sh
. ./registration.sh
. ./restart.sh
. ./unrestored.sh

SUBJECT="cluster store of this host's Docker engine"
DROP_INS=/etc/systemd/system/docker.service.d
# The name sorts last, because this drop-in extends the command line that the others have set.
DROP_IN=$DROP_INS/zz-dockernet-cluster-store.conf
STATE=/var/lib/dockernet-cluster-store
WANTED_DROP_IN=$STATE/drop-in
PREVIOUS_DROP_IN=$STATE/previous
CERTIFICATES=$STATE/certificates
LAUNCH_SCRIPT=$STATE/launch.sh
STARTED_SCRIPT=$STATE/started.sh

check() {
  as_root
  # The checks query Docker, so an update first starts the engine if it is stopped.
  if [ "${VERB-}" = update ]; then start_engine; fi
  check_engine   # Docker is older than 23.0, runs under systemd, and is in no swarm or other store.
  check_store    # No other environment has configured the store.
  check_settings # daemon.json can be edited for a restart.
  require_program ss iproute2
  has_address "${ADDRESS:?}" ||
    refuse "no interface of this host has the address $ADDRESS, which would be advertised to the other engines"
  check_etcd # etcd accepts the certificates, and serves the v2 API.
}

up() {
  lock_engine_for_restart # This comes before any change, because it may exceed the time limit.
  mkdir -p "$STATE" "$DROP_INS"
  echo "$OWNER" >"$STATE/owner"
  record_existing_networks       # Lets down tell whether docker_gwbridge was there before.
  save_certificates              # Sets tls_folder.
  read_etcd_hosts                # Sets PEERS.
  create_gwbridge_clear_of_peers # Keeps the subnet of docker_gwbridge clear of PEERS.
  install_unit_scripts
  write_drop_in "$WANTED_DROP_IN"
  if same_settings "$WANTED_DROP_IN" "$DROP_IN" && is_registered_in_store; then
    cp "$WANTED_DROP_IN" "$DROP_IN" # The owner mark may have changed.
    systemctl daemon-reload
  else
    restart_with_wanted_drop_in
  fi
  remove_unused_certificates
  print_store_url
}

# The drift probe queries systemd instead of Docker, because the engine may not respond while etcd
# has no quorum.
holds() {
  local owner upgrade_problem
  as_root
  [ -e "$DROP_IN" ] || drifted "its drop-in $DROP_IN is missing"
  owner=$(print_file_owner "$DROP_IN") || exit
  must_own "$owner"
  upgrade_problem=$(print_upgrade_problem) || exit # Empty unless Docker is now 23.0 or newer.
  [ -z "$upgrade_problem" ] || drifted "$upgrade_problem"
  probe_files
  probe_engine_process
}

down() {
  as_root
  may_remove_configuration || return 0
  if [ -e "$DROP_IN" ]; then restart_without_drop_in; fi
  # Remove the network docker_gwbridge only after Docker has restarted without the cluster store.
  # Until then the engine depends on etcd, which may be down.
  remove_gwbridge
  rmdir --ignore-fail-on-non-empty "$DROP_INS" 2>/dev/null || :
  dockernet_remove_cluster_receipts
  rm -rf "$STATE"
}

owned() {
  local owners
  owners=$(print_owners) || exit
  print_owned_object "cluster store" docker.service "$owners"
}

# Starts a stopped engine, and restarts an engine that has failed to restore its overlay endpoints.
start_engine() {
  local action=start
  # A drop-in of an earlier dockernet release starts dockerd without launch.sh. Adding that script
  # needs no restart of Docker.
  if [ -e "$DROP_IN" ]; then
    install_unit_scripts
    add_launch_script "$DROP_IN"
    systemctl daemon-reload
  fi
  systemctl reset-failed docker.service docker.socket 2>/dev/null || :
  if mark_if_unrestored; then action=restart; fi
  # Ignore a failure of systemctl: if Docker's post-start script (started.sh) has queued a restart
  # of the engine, systemd cancels this start.
  timeout $((${BOOT_SEC:?} + 60)) systemctl "$action" docker.service || :
  if await_docker_jobs && systemctl --quiet is-active docker.service; then return 0; fi
  refuse "it does not start; journalctl -u docker.service says why"
}

# Sets tls_folder to the folder of the saved certificates, or to nothing for an endpoint without
# TLS.
save_certificates() {
  tls_folder=
  [ -n "${CERTIFICATE?}" ] || return 0
  write_certificates "$CERTIFICATES" "${CA:?}" "$CERTIFICATE" "${KEY:?}"
}

# Sets PEERS to the hosts in the URLs of etcd's members, separated by spaces.
read_etcd_hosts() {
  local members urls
  members=$(ask_etcd 3 member list) ||
    refuse "etcd at $ENDPOINT does not list its members; check that it has a quorum"
  urls=$(select_lines "$members" -o 'https\{0,1\}://[^,: ]*') || exit
  PEERS=$(echo "$urls" | awk -F // '{ printf "%s%s", (NR > 1 ? " " : ""), $2 }') || exit
}

restart_with_wanted_drop_in() {
  local old_address has_moved=
  if [ -e "$DROP_IN" ]; then
    cp "$DROP_IN" "$PREVIOUS_DROP_IN"
    old_address=$(print_drop_in_flag --cluster-advertise) || exit
    if [ "$old_address" != "$ADDRESS:$PORT" ]; then
      has_moved=yes
      deregister_engine "$ENDPOINT" "$old_address"
    fi
  fi
  cp "$WANTED_DROP_IN" "$DROP_IN"
  restart_and_join_engines "$has_moved" || roll_back_drop_in
  rm -f "$PREVIOUS_DROP_IN"
}

# restart_and_join_engines HAS_MOVED: HAS_MOVED is empty unless the advertised address has changed.
restart_and_join_engines() {
  restart_engine || return
  await_registration || return
  if [ -n "$1" ]; then reclaim_gossip_name || return; fi
  merge_gossip_groups # Restarts the engine again if it has not found the other engines.
}

# Restores the previous configuration, and exits with an error.
roll_back_drop_in() {
  echo "$SUBJECT: the engine does not start with this store; its last lines:" >&2
  journalctl -u docker.service -n 10 -o cat --no-pager >&2 || :
  if [ -e "$PREVIOUS_DROP_IN" ]; then
    mv "$PREVIOUS_DROP_IN" "$DROP_IN"
  else
    rm -f "$DROP_IN"
  fi
  if restart_engine; then echo "the previous configuration was restored" >&2; fi
  exit 1
}

remove_unused_certificates() {
  if [ -n "$tls_folder" ]; then
    activate_certificates "$CERTIFICATES" # Links `now` to $tls_folder, and removes the others.
  else
    rm -rf "$CERTIFICATES"
  fi
}

probe_files() {
  local installed wanted
  [ -s "$LAUNCH_SCRIPT" ] || drifted "its script $LAUNCH_SCRIPT is missing"
  installed=$(cat "$DROP_IN") || exit
  wanted=$(print_file_if_present "$WANTED_DROP_IN") || exit
  [ "$installed" = "$wanted" ] || drifted "its drop-in $DROP_IN was changed"
  if [ -n "${CERTIFICATE?}" ] && [ ! -s "$CERTIFICATES/now/key.pem" ]; then
    drifted "its certificates are missing"
  fi
}

probe_engine_process() {
  local unit pid command_line store_url
  unit=$(systemctl show -p ActiveState -p MainPID docker.service) || exit
  case $unit in
  *ActiveState=active*) ;;
  *ActiveState=inactive* | *ActiveState=failed*) drifted "the engine does not run" ;;
  *) drifted "the engine has not finished starting" ;;
  esac
  [ ! -e "$UNRESTORED_MARK" ] ||
    drifted "Docker could not reconnect its containers to their overlay networks"
  pid=$(echo "$unit" | sed -n 's/^MainPID=//p') || exit
  command_line=$(tr '\0' ' ' <"/proc/$pid/cmdline") || exit
  store_url=$(print_store_url) || exit
  contains "$command_line" " --cluster-store=$store_url " ||
    drifted "the engine was started without it"
}

# Succeeds if OWNER is unset, or if either owner mark names OWNER. After a failed change of owner,
# the drop-in and the state folder have different marks.
may_remove_configuration() {
  local owners
  [ -n "${OWNER-}" ] || return 0
  owners=$(print_owners) || exit
  contains ",$owners," ",$OWNER,"
}

# Prints the distinct owner marks of the drop-in and the state folder, separated by commas.
print_owners() {
  local marks
  marks=$(list_owner_marks) || return
  join_owner_marks "$marks"
}

list_owner_marks() {
  if [ -e "$DROP_IN" ]; then print_file_owner "$DROP_IN" || return; fi
  if [ -d "$STATE" ]; then print_folder_owner "$STATE"; fi
}

restart_without_drop_in() {
  local store_url advertised
  store_url=$(print_drop_in_flag --cluster-store) || exit
  advertised=$(print_drop_in_flag --cluster-advertise) || exit
  rm "$DROP_IN"
  restart_engine
  deregister_engine "$store_url" "$advertised"
}
