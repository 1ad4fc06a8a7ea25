# shellcheck shell=sh
# Ensures that this host has a Docker engine. An existing engine is used as it is. Otherwise up
# installs an engine (source.sh), and down removes that engine again (removal.sh).
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   look NAME...  runs read-only checks (look.sh): install, peers
#   owned         prints the owner of an engine that dockernet installed (owned.sh); needs no
#                 variables
#
# Variables, in addition to the variables of source.sh and subnets.sh:
#   OWNER         project/stack; the only variable that down needs
#   FORMER_OWNER  OWNER before its last change, as by a rename of the stack; may be empty
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/look.sh
. ../host-script/look.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/host-script/packages.sh
. ../host-script/packages.sh
# shellcheck source=components/docker-engine/source.sh
. ./source.sh
# shellcheck source=components/docker-engine/settings.sh
. ./settings.sh
# shellcheck source=components/docker-engine/removal.sh
. ./removal.sh

SUBJECT="Docker engine of this host"
# The STATE folder records the installation in these files:
#   owner        the owner mark
#   source       "package" or "archive"
#   before       paths that existed before the installation (removal.sh)
#   daemon.json  a copy of the daemon.json that settings.sh wrote
#   group        exists if this script created the group docker
#   member       the user whom this script added to the group docker
#   complete     exists once the installation has finished
STATE=/var/lib/dockernet-engine
STORE_DROP_IN=/etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf

has_engine() { has_program dockerd || has_program docker || [ -e /etc/systemd/system/docker.service ]; }
has_our_mark() { [ "$(cat "$STATE/owner" 2>/dev/null)" = "${OWNER:?}" ]; }
# Succeeds if this environment installed the current engine. The owner mark alone is no proof: the
# mark is written first, and someone may have installed Docker by hand after an interrupted run, or
# on top of dockernet's installation.
is_ours() { has_our_mark && "is_from_$(cat "$STATE/source")"; }
is_complete() { [ -e "$STATE/complete" ] && has_program dockerd && has_program docker; }

check() {
  check_peers
  if has_engine && ! is_ours; then return; fi
  as_root
  is_ours || check_install
}

up() {
  move_former_mark
  if is_ours && is_complete; then existed; elif is_ours || ! has_engine; then locked install_engine; fi
  if is_ours; then
    start_engine
    : >"$STATE/complete"
  fi
  # Read the version from the dockerd binary, because an engine that is waiting for its cluster
  # store does not respond.
  dockerd --version 2>/dev/null | sed -n 's/^Docker version \([^, ]*\).*/\1/p' | grep . || echo unknown
}

# Keeps the engine with a stack that has been renamed. On a host that is new to the stack, the former
# name can only be another stack's.
move_former_mark() {
  [ "${VERB-}" = update ] && [ -n "${FORMER_OWNER-}" ] && [ -e "$STATE/owner" ] || return 0
  mark=$(cat "$STATE/owner")
  [ "$mark" = "$FORMER_OWNER" ] || return 0
  as_root
  echo "$OWNER" >"$STATE/owner.new"
  sync "$STATE/owner.new"
  mv "$STATE/owner.new" "$STATE/owner"
}

install_engine() {
  # Another script may have installed an engine while this script waited for the lock.
  if has_engine && ! is_ours; then return; fi
  if ! has_our_mark; then
    source=$(choose_source)
    mkdir -p "$STATE"
    echo "$source" >"$STATE/source"
    note_folders
    getent group docker >/dev/null || : >"$STATE/group"
    echo "$OWNER" >"$STATE/owner"
    sync "$STATE"/*
  fi
  # shellcheck disable=SC2046 # one word a program
  need_programs engine $(engine_programs)
  write_settings
  "install_$(cat "$STATE/source")"
  getent group docker >/dev/null || groupadd --system docker
  # Pulumi's Docker provider connects to the engine as the SSH user, without sudo, so that user must
  # be in the group docker.
  if [ "${SUDO_USER:-root}" != root ] && ! id -nG "$SUDO_USER" | tr ' ' '\n' | grep -qx docker; then
    echo "$SUDO_USER" >"$STATE/member"
    usermod --append --groups docker "$SUDO_USER"
  fi
  systemctl daemon-reload
  systemctl --quiet enable docker.service
  sync --file-system /usr "$STATE"
}

start_engine() {
  systemctl --quiet is-active docker.service && return
  systemctl reset-failed docker.service docker.socket 2>/dev/null || :
  if [ -e "$STORE_DROP_IN" ]; then
    # Start Docker without waiting. An engine with a cluster store waits for an etcd quorum, and the
    # etcd members may not be repaired until this script has finished.
    systemctl start --no-block docker.service
  elif ! timeout 180 systemctl start docker.service; then
    journalctl -u docker.service -n 10 -o cat --no-pager >&2 || :
    refuse "it does not start; its last lines are above"
  fi
}

# A stopped engine counts as drift only if this environment installed the engine. Starting a
# pre-existing engine is up to the host's administrator.
holds() {
  has_engine || lost "it is missing"
  is_ours || return 0
  is_complete || drifted "its installation is incomplete"
  case $(systemctl show -p ActiveState --value docker.service) in inactive | failed) drifted "it does not run" ;; esac
}

down() {
  [ -d "$STATE" ] || return 0
  as_root
  if ! has_our_mark; then
    if [ -s "$STATE/owner" ]; then
      echo "$SUBJECT: the stack $(cat "$STATE/owner") has installed it, and this stack is $OWNER, so it stays installed" >&2
    fi
    return
  fi
  if is_ours; then
    users=$(engine_users)
    if [ -n "$users" ]; then leave_engine "it is in use ($users)"; else locked remove_engine; fi
  else
    leave_engine "somebody else has installed it"
    is_archive_used || rm -rf "$ARCHIVE_HOME"
  fi
  rm -r "$STATE"
}

leave_engine() {
  echo "$SUBJECT: $1, so it stays installed; this stack no longer manages it" >&2
  locked hand_over_packages engine
}

owned() { [ ! -d "$STATE" ] || print_owned_object engine docker.service "$(print_folder_owner "$STATE")"; }
