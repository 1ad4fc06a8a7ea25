# shellcheck source-path=components/etcd/scripts
# Installs and runs one etcd member on this host, as the tutorial does by hand:
#   the download      install_etcd
#   the command line  print_etcd_arguments
#   the start         start_member, which runs that command line with systemd or nohup
#
# Names from common.sh and names.sh:
#   UNIT, UNIT_FILE  the systemd unit dockernet-etcd-NAME, and its file in /etc/systemd/system
#   STATE            /var/lib/$UNIT, with etcd's data and this script's records
#   PRIVATE          /var/lib/private/$UNIT, to which systemd makes $STATE a symlink
#   CERTIFICATES     /etc/$UNIT, with a subfolder for each set of certificates
#   LOG              etcd's output under nohup
#   MEMBER_CN        the common name in the certificates of all members
#
# The script runs with `set -e`. check refuses an update that cannot succeed, up creates or updates
# the member, holds reports drift, and down deletes the member (verbs.sh). If the first up fails,
# down undoes its work. If a later up fails to restart etcd with a new configuration, the data
# stays, and under systemd the member rolls back to its previous unit, version and certificates.
# There are two more verbs:
#   look NAME...  runs read-only checks (look.sh): programs, supervisor, address, owner, data,
#                 claim, ports, listeners, package, archive
#   owned         prints the members on this host and their owners (ownership.sh); needs no
#                 variables
#
# Variables of check, look and up:
#   NAME                    name of the member
#   ADDRESS                 IPv4 address of the member
#   PEER_PORT, CLIENT_PORT  TCP ports of the member
#   METRICS_PORT            TCP port of the member's metrics; may be empty
#   TOKEN                   the cluster's token; for look, empty if the cluster does not exist yet
#   SUPERVISOR              systemd or nohup
#   V2                      yes if the member serves the v2 API, otherwise no
#   SOURCE                  package or archive; install.sh lists the related variables
#
# Additional variables of up:
#   MEMBERS                 all configured members, in the format of --initial-cluster
#   PEERS                   names and URLs of the current and former members (cluster.sh)
#   EXISTS                  whether the cluster may already be running (join.sh)
#   CA, CERTIFICATE, KEY    the member's TLS credentials in PEM; all empty without TLS
#   ALONE, CHOSEN           the member from whose data the cluster goes on (alone.sh); may be empty
#   SLOWNESS                etcd's election timeout in seconds (common.sh)
#   FLAGS                   additional etcd flags; may be empty
#   OWNER                   project/stack; may be empty
#   STACK                   project/stack of the program. Errors of other environments name STACK if
#                           the member has no OWNER
#   DISK                    the id of the host's disk. The script ignores DISK, and Pulumi's state
#                           records through DISK with which disk the member has joined
. ../../host/library/prelude.sh
. ../../host/library/look.sh
. ./checks.sh
. ./install.sh
. ./ports.sh
. ./restoring.sh
. ./resume.sh

SUBJECT="etcd member ${NAME-}"

check() {
  : "${NAME:?}" "${TOKEN:?}"
  as_root # Refuses unless the script runs as root.
  check_programs
  check_supervisor
  check_address # This host has ADDRESS.
  check_owner   # No member of another environment has this member's name or ports.
  check_no_restore
  check_data # Existing data is usable, and belongs to this cluster.
  check_tls  # TLS is not being turned on or off.
  check_disk_space
  check_listeners     # No other process listens on the member's ports.
  "check_${SOURCE:?}" # check_package or check_archive: the etcd version is supported.
  check_upgrade       # That version can take over the existing data.
}

up() {
  create_state_folder
  save_certificates
  read_own_urls # Sets own_client_url and own_peer_url.
  save_owner_marks
  if has_data || has_copies; then
    existed # Tells verbs.sh not to call down if this up fails, because down deletes the data.
  fi
  prepare_host
  if has_data; then prepare_change; fi
  install_etcd
  try_step start_member # Sets step_exit_code instead of exiting.
  if [ "$step_exit_code" -ne 0 ]; then
    uninstall_failed_version # Keeps the version that the unit uses after its rollback.
    exit "$step_exit_code"
  fi
  finish_change
  print_summary
}

holds() {
  as_root
  holds_no_restore
  holds_data         # The data is there, and etcd's user may use it.
  holds_certificates # The certificates are there. Sets tls_folder.
  cache_database_in_background
  holds_disk_space
  holds_usable_data # etcd has not exited with an error about the data.
  read_own_urls
  holds_ports         # No other process has taken the member's ports.
  "holds_$SUPERVISOR" # holds_systemd or holds_nohup: etcd runs, and its unit is unchanged.
  holds_packaged_unit # The distribution's own etcd.service cannot start.
  holds_quorum        # The member has a leader.
  holds_token_key     # No client has deleted or overwritten the cluster's token.
}

# Deletes the member and its data, and needs only the variable NAME. If the other variables are set
# too, first removes the member from its cluster.
down() {
  : "${NAME:?}"
  as_root
  # Data that is unmounted or unreadable would be left behind.
  refuse_if_data unmounted unreadable
  if is_foreign_member; then return 0; fi # Another cluster's member of this name stays.
  refuse_if_data read-only
  read_own_urls
  if [ "${VERB-}" = up ]; then
    # Pulumi has called up, and this down undoes that failed first up. The other members stay, and
    # could lose their quorum if a member vanished that they still list.
    leave_cluster_or_refuse
  else
    try_to_leave_cluster # Ignores a failure, because in a destroy all members go at once.
  fi
  remove_unit # Also stops etcd.
  stop_nohup
  rm -rf "$STATE" "$PRIVATE" "$LOG" "$CERTIFICATES"
  with_install_lock uninstall_unused_versions
}

# systemd keeps the folder under /var/lib/private ($PRIVATE), so create it there if that exists.
# Otherwise systemd would have to move the folder, which fails if the target is on another disk.
create_state_folder() (
  [ ! -e "$STATE" ] || return 0
  umask 077
  if [ -d "${PRIVATE%/*}" ]; then
    mkdir -p "$PRIVATE"
    ln -sfn "private/$UNIT" "$STATE"
  else
    mkdir "$STATE"
  fi
)

# Sets tls_folder to a folder under $CERTIFICATES that has the member's certificates, or to nothing.
save_certificates() {
  tls_folder=
  [ -n "${CERTIFICATE?}" ] || return 0
  write_certificates "$CERTIFICATES" "${CA:?}" "$CERTIFICATE" "${KEY:?}" # Sets tls_folder.
  echo "${OWNER-}" >"$CERTIFICATES/owner"
}

save_owner_marks() {
  echo "$TOKEN" >"$STATE/token"
  echo "${OWNER-}" >"$STATE/owner"
  echo "${STACK-}" >"$STATE/stack"
  # Pulumi's state may still have a down of dockernet 1.4.0 for this VM's predecessor. That down
  # reads the VM's serial from this file, and then spares this member.
  echo "${dockernet_machine-}" >"$STATE/machine"
}

# with_install_lock runs a function while no other script on this host installs or removes programs.
prepare_host() {
  with_install_lock install_tools          # ip, ss and curl
  with_install_lock keep_packaged_unit_off # The package's etcd.service would take the ports.
  check_ports
  repair_data_ownership # Gives the data to etcd's user, for example after a copy by root.
}

# Notes what a change of an existing member needs to know about the time before the change.
prepare_change() {
  # The members restart one at a time, and a member whose restart fails notes that in etcd. This
  # member reads etcd's revision now, and does not restart if such a note appears while it waits.
  cluster_urls=$own_client_url
  read_cluster_baseline
  record_v2_use           # etcd 3.6 cannot take over a cluster that has served the v2 API.
  restore_bootstrap_flags # Recreates $STATE/bootstrap if that file is missing.
}

install_etcd() {
  if [ "$SOURCE" = archive ]; then
    with_install_lock install_archive # Downloads etcd's tar file, and unpacks it under /usr/local.
  else
    with_install_lock install_package # Installs etcd-server and etcd-client with apt.
  fi
  add_version_in_use # The previous version stays installed too, for a rollback.
  read_etcdctl_api   # Finds out once how this etcdctl selects the v3 API.
}

# The members of a new cluster start at the same time, and quorum.sh waits for their quorum. The
# members of a running cluster join or restart one at a time.
start_member() {
  local limit_sec
  read_chosen_url # Sets chosen_url if the user has chosen the member whose data goes on.
  if has_data; then
    resume_member # Restarts etcd only if it is stopped or its configuration has changed.
    restore_token_key
    return
  fi
  limit_sec=$(print_answer_sec)
  bootstrap_or_join "$limit_sec" # Writes $STATE/bootstrap, and starts etcd.
}

# Prints etcd's arguments: first the flags of the tutorial, in the tutorial's order, then the rest.
# $STATE/bootstrap has --initial-cluster-token, --initial-cluster and --initial-cluster-state as of
# the member's first start. etcd ignores these flags once it has data, so they are never updated.
print_etcd_arguments() {
  local bootstrap_flags folder v2_flag tls_flags
  bootstrap_flags=$(print_file_if_present "$STATE/bootstrap") || return
  folder=$(print_program_folder) || return
  v2_flag=$(print_v2_flag "$folder") || return
  tls_flags=$(print_tls_flags)
  echo "--name $NAME" \
    "--initial-advertise-peer-urls $own_peer_url" \
    "--listen-peer-urls $own_peer_url" \
    "--listen-client-urls $own_client_url,$(print_scheme)://127.0.0.1:$CLIENT_PORT" \
    "--advertise-client-urls $own_client_url" \
    ${METRICS_PORT:+"--listen-metrics-urls http://$ADDRESS:$METRICS_PORT"} \
    "$bootstrap_flags" \
    "--data-dir $STATE/data${v2_flag:+ $v2_flag}${tls_flags:+ $tls_flags}${FLAGS:+ $FLAGS}"
}

# Only root can read $tls_folder, so each start of etcd copies the certificates to $STATE/tls.
print_tls_flags() {
  local copy="$STATE/tls"
  [ -n "$tls_folder" ] || return 0
  echo "--cert-file $copy/cert.pem --key-file $copy/key.pem" \
    "--trusted-ca-file $copy/ca.pem --client-cert-auth" \
    "--peer-cert-file $copy/cert.pem --peer-key-file $copy/key.pem" \
    "--peer-trusted-ca-file $copy/ca.pem --peer-client-cert-auth" \
    "--peer-cert-allowed-cn $MEMBER_CN"
}

# Removes what only a rollback would have needed: the previous unit, certificates and etcd version.
finish_change() {
  local folder
  rm -f "$UNIT_FILE.old"
  if [ -n "$tls_folder" ]; then
    # Points the symlink `now` to $tls_folder, and deletes the other certificates.
    activate_certificates "$CERTIFICATES"
  fi
  echo "${ALONE-}" >"$STATE/alone" # The member takes part in each recovery only once.
  folder=$(print_program_folder)
  echo "$folder" >"$STATE/program" # This file lists the etcd versions that the member needs.
  with_install_lock link_programs  # Puts an archive's programs on PATH.
  with_install_lock uninstall_unused_versions
}

# A changed summary makes Pulumi run quorum.sh again. The name of the folder $tls_folder is a hash
# of the certificates. EtcdMember.ts tells the user of each new copy of the data.
print_summary() {
  local folder version arguments hash copies
  folder=$(print_program_folder)
  version=$(print_etcd_version "$folder/etcd")
  arguments=$(print_etcd_arguments)
  hash=$(print_hash_of_lines "$arguments" ${tls_folder:+"${tls_folder##*/}"})
  echo "$NAME: etcd $version, configuration $hash"
  copies=$(list_copies)
  [ -z "$copies" ] || echo "$copies" | sed 's/^/copy /'
}

# Sets tls_folder to the folder with the certificates in use, or to nothing.
holds_certificates() {
  local folder_name
  tls_folder=
  [ -n "${CERTIFICATE?}" ] || return 0
  [ -s "$CERTIFICATES/now/key.pem" ] || drifted "its certificates are missing"
  folder_name=$(readlink "$CERTIFICATES/now")
  tls_folder=$CERTIFICATES/$folder_name
}
