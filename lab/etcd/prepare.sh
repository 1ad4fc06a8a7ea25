# shellcheck source-path=lab/etcd
# The verbs of restore.sh that start a scratch member from the files of a backup.
#
# Variable:
#   FILES  one "NAME BYTES" line for each file that is sent
#
# Variables of `prepare`:
#   REVISION        the revision at which the restored cluster goes on; may be empty
#   LOCKS_V2        yes if the v2 API must be closed to named clients
#   AUTHENTICATION  on if the cluster has had its authentication on
#   USERS           the result of `users`; empty if no member has a quorum
#   ACCESS          as in rights.sh; may be empty
#   STORE           if the backup's networks are not to be kept: the keys that replace those
#                   networks, one URL-encoded `NAME VALUE` per line
. ./replace.sh
. ./scratch.sh
. ../../components/etcd/scripts/rights.sh
. ../../components/etcd/scripts/v2Lock.sh

examine() {
  local token
  check_isolation
  use_temporary_folder "$(mktemp -d /var/tmp/dockernet-etcd-backup.XXXXXX)"
  check_temporary_room "$((2 * SIZE_MB))" 2
  start_from_files
  token=$(in_isolation ctl "$SCRATCH_URL" get --print-value-only "$TOKEN_KEY" 2>&1) ||
    refuse "the snapshot cannot be read ($(print_etcdctl_reason "$token")). If its cluster has authentication, grant the role root to a user $MEMBER_CN there, and save a snapshot again"
  echo "version $(version)"
  echo "token $(print_printable "$token")"
  in_isolation list_keys "$SCRATCH_URL"
}

# use_temporary_folder FOLDER: sets WORK, which goes with its scratch member when the script ends.
use_temporary_folder() {
  WORK=${1:?}
  trap 'stop_isolated_etcd || :; rm -rf "$WORK"' EXIT
  trap 'exit 1' INT TERM HUP PIPE
}

start_from_files() {
  receive_files
  step "starting a scratch member from the backup"
  unpack "$WORK" "${REVISION-}"
  scratch "$WORK/data"
}

# The prepared data is on the disk of the member's data, so that moving it takes no time.
print_prepared_folder() { if is_data_elsewhere; then echo "$DATA/prepared"; else echo "$STATE/prepared"; fi; }

prepare() {
  take_turn
  check_isolation
  use_temporary_folder "$(print_prepared_folder)"
  rm -rf "$WORK"
  mkdir "$WORK"
  start_from_files
  in_isolation list_keys "$SCRATCH_URL"
  in_isolation adopt_copy
  stop_isolated_etcd
  find "$WORK" -exec sync {} +
  echo prepared
  trap - EXIT
}

# Unlike head, dd reads no byte of the next file.
receive_files() {
  local name bytes
  echo "${FILES:?}" | while read -r name bytes; do
    dd of="$WORK/$name" bs=1M count="$bytes" iflag=count_bytes,fullblock status=none <&3
    [ "$(stat -c %s "$WORK/$name")" = "$bytes" ] || refuse "it has not received all of $name"
  done
}

# Makes the scratch member's cluster this member's cluster, which EtcdCluster knows by its token.
# The alarms in a backup are about members that no longer exist.
adopt_copy() {
  local rows
  ctl "$SCRATCH_URL" alarm disarm >/dev/null
  ctl "$SCRATCH_URL" put dockernet/token "$(flag initial-cluster-token)" >/dev/null || refuse "the copy does not accept writes"
  [ -z "${STORE+set}" ] || replace_networks
  # The backup may be older than the first named client.
  if [ "${LOCKS_V2:?}" = yes ]; then lock_v2 "$SCRATCH_URL"; fi
  cluster_urls=$SCRATCH_URL keep_authentication
  rows=$(ctl "$SCRATCH_URL" member list)
  ctl "$SCRATCH_URL" member update "${rows%%,*}" --peer-urls "$(flag initial-advertise-peer-urls)" >/dev/null
}

# The backup may be older than the authentication, or than the revocation of a client. Prints the
# fact `users` if the backup had no authentication: `copied` or `missing`.
keep_authentication() {
  local state user
  state=$(print_authentication)
  if [ "$state-${AUTHENTICATION:?}" = off-on ] && [ -n "$USERS" ]; then
    apply_rights_changes "$USERS$NEWLINE- auth enable"
    echo "users copied"
  fi
  [ -z "$ACCESS" ] || keep_rights
  state=$(print_authentication)
  [ "$state-$AUTHENTICATION" = off-on ] || return 0
  for user in root "$MEMBER_CN"; do
    apply_rights_changes "- user add $user --no-password$NEWLINE- user grant-role $user root"
  done
  apply_rights_changes "- auth enable"
  echo "users missing"
}

# The running Docker engines know only the networks of the cluster that has run until now.
replace_networks() {
  case $(run_curl 20 -X DELETE "$SCRATCH_URL/v2/keys/docker?recursive=true") in
  *'"action":"delete"'* | *'"errorCode":100,'*) ;;
  *) refuse "it did not remove the networks of the earlier cluster" ;;
  esac
  echo "$STORE" | while read -r name value; do
    [ -n "$name" ] || continue
    printf 'value=%s' "$value" | run_curl 5 -f -X PUT -d @- "$SCRATCH_URL/v2/keys$name" >/dev/null || exit 1
  done || refuse "it did not store the engines' networks"
}
