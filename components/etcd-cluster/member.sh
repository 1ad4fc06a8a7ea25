# shellcheck shell=sh
# Manages one etcd member on this host: the etcd binary (install.sh), the data, the process
# (process.sh) and the cluster membership (membership.sh).
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   look NAME...  runs read-only checks (look.sh): programs, supervisor, address, owner, data,
#                 ports, package, archive
#   owned         prints the members on this host and their owners (owned.sh); needs no variables
#
# The verb down, which deletes the etcd member, needs only the variable NAME. If the other variables
# are set too, down first removes the member from its cluster.
#
# Variables of check, look and up:
#   NAME                    name of the member
#   ADDRESS                 IPv4 address of the member
#   PEER_PORT, CLIENT_PORT  TCP ports of the member
#   TOKEN                   the cluster's token; for look, empty if the cluster does not exist yet
#   SUPERVISOR              systemd or nohup
#   V2                      yes if the member serves the v2 API, otherwise no
#   SOURCE                  where to install etcd from; install.sh lists the related variables
#
# Additional variables of up:
#   MEMBERS                 all configured members, in the format of --initial-cluster
#   PEERS                   current and former members (cluster.sh)
#   EXISTS                  whether the cluster may already be running (membership.sh)
#   CA, CERTIFICATE, KEY    the member's TLS credentials in PEM; all empty without TLS
#   ALONE                   the member to recover the cluster from (alone.sh); may be empty
#   FLAGS                   additional etcd flags; may be empty
#   OWNER                   project/stack; may be empty
#   DISK                    not read; the id of the host's disk, which shows in the Pulumi state
#                           that the member has joined with that disk
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/look.sh
. ../host-script/look.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/etcd-cluster/common.sh
. ./common.sh
# shellcheck source=components/etcd-cluster/data.sh
. ./data.sh
# shellcheck source=components/etcd-cluster/install.sh
. ./install.sh
# shellcheck source=components/etcd-cluster/process.sh
. ./process.sh
# shellcheck source=components/etcd-cluster/ports.sh
. ./ports.sh
# shellcheck source=components/etcd-cluster/cluster.sh
. ./cluster.sh
# shellcheck source=components/etcd-cluster/cause.sh
. ./cause.sh
# shellcheck source=components/etcd-cluster/turn.sh
. ./turn.sh
# shellcheck source=components/etcd-cluster/membership.sh
. ./membership.sh
# shellcheck source=components/etcd-cluster/alone.sh
. ./alone.sh
# shellcheck source=components/etcd-cluster/http.sh
. ./http.sh
# shellcheck source=components/etcd-cluster/upgrade.sh
. ./upgrade.sh

SUBJECT="etcd member ${NAME-}"
SCHEME_FIX="TLS cannot be turned on or off in a running cluster: set tls as it was, or replace the token, which makes an empty cluster (pulumi up --replace, with the resource that ends in -creation)"

check_programs() {
  can_have ip:iproute2 ss:iproute2
  require_program flock util-linux
}

check_supervisor() {
  [ "${SUPERVISOR:?}" != systemd ] || [ -d /run/systemd/system ] || refuse "this host does not run systemd"
}

check_address() {
  has_address "${ADDRESS:?}" || refuse "no interface of this host has the address $ADDRESS"
}

# Fails if a member of another environment on this host has the same name or port, even if that
# member is stopped.
check_owner() {
  if [ -n "${TOKEN?}" ] && grep -Fqsx -e "$TOKEN" "$STATE/token" "$PRIVATE/token"; then return; fi
  for home in "${STATE%/*}"/dockernet-etcd-* "${PRIVATE%/*}"/dockernet-etcd-*; do
    theirs=$(print_folder_owner "$home" | printable)
    case $theirs in - | "${OWNER-}") continue ;; esac
    if [ "${home##*/}" = "$UNIT" ] || has_same_port "$home"; then
      refuse "etcd on this host belongs to environment $theirs; use other hosts, or destroy that environment first"
    fi
  done
}

# has_same_port FOLDER: succeeds if the member whose state is in FOLDER uses this member's client
# port or peer socket. The client port conflicts whatever the address, because every member also
# listens on 127.0.0.1.
has_same_port() { grep -Fqs -e "//127.0.0.1:${CLIENT_PORT:?} " -e "//${ADDRESS:?}:${PEER_PORT:?} " "$1/arguments"; }

check_data() {
  refuse_data unmounted unreadable
  check_claim
  refuse_data read-only incomplete
}

# Fails if the data or the systemd unit with this member's name belongs to another cluster or to an
# unknown owner. Such data and units are never changed or deleted.
check_claim() {
  ours=
  for home in "$STATE" "$PRIVATE"; do
    if [ -e "$home/token" ]; then
      [ "$(cat "$home/token")" = "${TOKEN?}" ] || refuse_cluster "$home"
      ours=yes
    elif [ -e "$home/data" ]; then
      refuse "$home/data exists and was not made by this environment; move it away if nothing needs it"
    fi
  done
  if [ -z "$ours" ] && [ -e "$UNIT_FILE" ] && [ "$(print_file_owner "$UNIT_FILE")" != "${OWNER:--}" ]; then
    refuse "$UNIT_FILE exists and was not made by this environment; remove it, or choose another name"
  fi
}

# refuse_cluster FOLDER: exits with an error saying that FOLDER holds another cluster's data. The
# owner mark may even match, if a stack with the same name exists in another Pulumi backend.
refuse_cluster() {
  theirs=$(grep -s . "$1/owner" | printable)
  refuse "$1 has the data of the cluster $(printable <"$1/token")${theirs:+ of environment $theirs}, which is not in this state; use other hosts, or destroy it from the stack and backend that made it"
}

# Refuses to turn TLS on or off for an existing member, because the members' http or https URLs are
# stored in etcd's data.
check_tls() {
  case $(cat "$STATE/bootstrap" 2>/dev/null) in
  *=https://*) [ -n "${CERTIFICATE-}" ] || refuse "its cluster runs with TLS, and $SCHEME_FIX" ;;
  *=http://*) [ -z "${CERTIFICATE-}" ] || refuse "its cluster runs without TLS, and $SCHEME_FIX" ;;
  esac
}

check() {
  : "${NAME:?}" "${TOKEN:?}"
  as_root
  check_programs
  check_supervisor
  check_address
  check_owner
  check_data
  check_tls
  if command -v ss >/dev/null && ! packaged_is_stray; then check_ports; fi
  "check_${SOURCE:?}"
  check_upgrade
}

# Creates the member's folder directly under /var/lib/private if that exists. Otherwise systemd
# would have to move the folder there, which fails if /var/lib/private is on another disk.
make_folder() {
  [ ! -e "$STATE" ] || return 0
  umask 077
  if [ -d "${PRIVATE%/*}" ]; then
    mkdir -p "$PRIVATE"
    ln -sfn "private/$UNIT" "$STATE"
  else
    mkdir "$STATE"
  fi
}

up() {
  (make_folder)
  TLS=
  if [ -n "${CERTIFICATE?}" ]; then
    keep_certificates "$CERTIFICATES" "${CA:?}" "$CERTIFICATE" "${KEY:?}"
    echo "${OWNER-}" >"$CERTIFICATES/owner"
  fi
  own_urls
  echo "$TOKEN" >"$STATE/token"
  echo "${OWNER-}" >"$STATE/owner"
  # The down that 1.4.0 has recorded for a replaced VM reads this file, and then spares this member.
  echo "${dockernet_machine-}" >"$STATE/machine"
  if has_data; then existed; fi
  locked install_tools
  locked keep_packaged_off
  check_ports
  # An empty data folder may belong to root too, as a mount point or a new disk does.
  [ -z "$(foreign_file)" ] || give_data_to_etcd
  if has_data; then
    CLUSTER=$OWN
    begin_change # one that fails from now on concerns this one
    note_v2
    keep_bootstrap
  fi
  locked "install_$SOURCE"
  program_folder >>"$STATE/program" # the previous one stays listed, for a rollback
  know_api "$(etcdctl_path)"
  set +e
  (
    set -e
    if has_data; then resume; else enter; fi
  )
  code=$?
  set -e
  [ "$code" -eq 0 ] || go_back "$code"
  rm -f "$UNIT_FILE.old"
  [ -z "$TLS" ] || use_certificates "$CERTIFICATES"
  echo "${ALONE-}" >"$STATE/alone"
  program_folder >"$STATE/program"
  locked link_programs
  locked prune
  echo "$NAME: etcd $(version_of "$(program_folder)/etcd"), configuration $({
    arguments
    [ -z "$TLS" ] || echo "${TLS##*/}"
  } | sha256sum | cut -c 1-12)"
}

holds_data() {
  condition=$(data_condition)
  case $condition in unmounted* | unreadable) ;; *) check_claim ;; esac
  case $condition in
  whole) ;;
  gone) drifted "its data is gone" ;;
  foreign*) drifted "etcd's user may not use ${condition#foreign * }; up gives the data back to that user" ;;
  *) drifted "$(fault_in_words "$condition")" ;;
  esac
}

holds() {
  as_root
  holds_data
  TLS=
  if [ -n "${CERTIFICATE?}" ]; then
    [ -s "$CERTIFICATES/now/key.pem" ] || drifted "its certificates are missing"
    TLS=$CERTIFICATES/$(readlink "$CERTIFICATES/now")
  fi
  if conflict=$(taken_port); then drifted "$conflict"; fi
  "holds_$SUPERVISOR"
  if lacks_mask; then drifted "etcd.service is not masked, and may take its ports"; fi
  holds_quorum
}

# go_back CODE: exits a failed up with CODE, after uninstalling any etcd version that the member's
# unit does not use.
go_back() {
  if [ -e "$UNIT_FILE" ]; then
    last_command | sed 's|/etcd .*||' >"$STATE/program"
    locked prune
  fi
  exit "$1"
}

down() {
  : "${NAME:?}"
  as_root
  refuse_data unmounted unreadable
  # An unreadable token must not count as another cluster's.
  for home in "$STATE" "$PRIVATE"; do
    [ ! -e "$home/token" ] || cat "$home/token" >/dev/null
  done
  if [ -n "${TOKEN-}" ] && ! (check_claim); then return; fi
  refuse_data read-only
  own_urls
  if [ "${VERB-}" = up ]; then leave_or_stay; else leave; fi
  stop_systemd
  stop_nohup
  rm -rf "$STATE" "$PRIVATE" "$LOG" "$CERTIFICATES"
  locked prune
}

owned() {
  for path in /etc/systemd/system/dockernet-etcd-*.service /var/lib/dockernet-etcd-*/. /var/lib/private/dockernet-etcd-*/. /etc/dockernet-etcd-*/.; do
    [ ! -e "$path" ] || echo "$path"
  done | sed 's|.*/dockernet-etcd-||; s|/\.$||; s|\.service$||' | sort -u | while read -r name; do
    print_owned_object "etcd member" "$name" "$(join_owner_marks "$(
      unit=/etc/systemd/system/dockernet-etcd-$name.service
      [ ! -e "$unit" ] || print_file_owner "$unit"
      for data in "/var/lib/dockernet-etcd-$name" "/var/lib/private/dockernet-etcd-$name" "/etc/dockernet-etcd-$name"; do
        [ ! -d "$data" ] || print_folder_owner "$data"
      done
    )")"
  done
}
