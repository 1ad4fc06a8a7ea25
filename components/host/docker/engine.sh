# shellcheck source-path=components/host/docker
# Ensures that this host has a Docker engine. An existing engine is used as it is. Otherwise up
# installs an engine (source.sh), and down removes that engine again (removal.sh). up prints the
# engine's version.
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   look NAME...  runs read-only checks (look.sh): install, peers
#   owned         prints the owner of an engine that dockernet installed (owned.sh); needs no
#                 variables
#
# Variables, in addition to the variables of source.sh, subnets.sh and filter.sh:
#   OWNER         project/stack; the only variable that down needs
#   FORMER_OWNER  OWNER before its last change, as by a rename of the stack; may be empty
. ../library/ownEngine.sh
. ../library/prelude.sh
. ../library/look.sh
. ../library/owned.sh
. ../library/packages.sh
. ./source.sh
. ./settings.sh
. ./group.sh
. ./filter.sh
. ./removal.sh
. ./sharing.sh

SUBJECT="Docker engine of this host"
# The STATE folder records the installation in these files:
#   owner        the owner mark
#   users        the other stacks that use the engine (sharing.sh)
#   source       "package" or "archive"
#   before       paths that existed before the installation (removal.sh)
#   daemon.json  a copy of the daemon.json that settings.sh wrote
#   group        exists if this script created the group docker
#   member       the user whom this script added to the group docker
#   complete     exists once the installation has finished
STATE=/var/lib/dockernet-engine
STORE_DROP_IN=/etc/systemd/system/docker.service.d/zz-dockernet-cluster-store.conf

check() {
  check_peers # Refuses if a bridge of Docker already hides another host.
  if has_foreign_engine; then return; fi
  as_root
  is_our_engine || check_install # Refuses a host on which Docker cannot be installed.
}

up() {
  move_former_mark
  if is_our_engine && is_installation_complete; then
    existed
  elif ! has_foreign_engine; then
    with_install_lock install_engine # Only one script at a time installs programs.
  fi
  if is_our_engine; then
    start_engine
    : >"$STATE/complete"
    install_filter # Keeps other machines from routing to the containers.
  elif can_share_engine; then
    with_install_lock join_users
  fi
  print_engine_version
}

# A stopped engine counts as drift only if this environment installed the engine. Starting a
# pre-existing engine is up to the host's administrator.
holds() {
  local unit_state
  has_engine || lost "it is missing"
  if ! is_our_engine; then
    probe_shared_engine
    return
  fi
  is_installation_complete || drifted "its installation is incomplete"
  unit_state=$(print_engine_unit_state) || exit
  case $unit_state in inactive | failed) drifted "it does not run" ;; esac
  probe_filter
}

down() {
  [ -d "$STATE" ] || return 0
  as_root
  with_install_lock give_engine_up
}

give_engine_up() {
  local heir
  [ -d "$STATE" ] || return 0 # Another stack may have held the lock.
  if ! has_our_mark; then
    drop_user "$OWNER"
    report_other_owner
    return
  fi
  if is_our_engine; then
    heir=$(print_heir) || exit
    if [ -n "$heir" ]; then
      pass_engine_to "$heir"
      return
    fi
    remove_engine_unless_used
  else
    hand_over_engine "somebody else has installed it"
    remove_filter
    is_archive_used || rm -rf "$ARCHIVE_HOME"
  fi
  rm -r "$STATE"
}

owned() {
  local mark
  [ -d "$STATE" ] || return 0
  mark=$(print_folder_owner "$STATE") || exit
  print_owned_object engine docker.service "$mark"
}

has_engine() {
  has_program dockerd || has_program docker || [ -e /etc/systemd/system/docker.service ]
}

has_foreign_engine() { has_engine && ! is_our_engine; }

# Succeeds if this environment installed the current engine, even if only in part. The owner mark
# alone is no proof: the mark is written first, and someone may have installed Docker by hand after
# an interrupted run, or on top of dockernet's installation.
is_our_engine() {
  local source
  has_our_mark || return 1
  source=$(print_file_if_present "$STATE/source") || exit
  case $source in
  package) is_from_package ;;
  archive) is_from_archive ;;
  *) return 1 ;;
  esac
}

has_our_mark() { has_owner_mark "${OWNER:?}"; }

# has_owner_mark MARK: false also for a user who may not read the mark, because a pre-existing
# engine can be used without root.
has_owner_mark() {
  local mark
  [ -r "$STATE/owner" ] || return 1
  mark=$(cat "$STATE/owner") || exit
  [ "$mark" = "$1" ]
}

is_installation_complete() {
  [ -e "$STATE/complete" ] && has_program dockerd && has_program docker
}

# Keeps the engine with a stack that has been renamed. On a host that is new to the stack, the
# former name can only be another stack's.
move_former_mark() {
  if [ "${VERB-}" != update ] || [ -z "${FORMER_OWNER-}" ]; then return; fi
  has_owner_mark "$FORMER_OWNER" || return 0
  as_root
  drop_user "$FORMER_OWNER"
  write_owner_mark "$OWNER"
}

# Also completes an installation that was interrupted or has lost a program.
install_engine() {
  local source programs
  # Another script may have installed an engine while this script waited for the lock.
  if has_foreign_engine; then return; fi
  has_our_mark || record_new_installation
  programs=$(list_engine_programs)
  # shellcheck disable=SC2086 # one word a program
  ensure_programs engine $programs # Installs the package of each missing program.
  write_settings                   # Writes daemon.json, unless the host has that file.
  source=$(cat "$STATE/source")
  case $source in
  package) install_package ;;
  archive) install_archive ;;
  *) refuse "$STATE/source is damaged; write package or archive into that file" ;;
  esac
  set_up_docker_group # Lets the SSH user reach the engine without sudo.
  systemctl daemon-reload
  systemctl --quiet enable docker.service
  sync --file-system /usr "$STATE"
}

# Records what down must know before anything is installed, so that down can also undo an
# interrupted installation.
record_new_installation() {
  local source
  source=$(choose_source) || exit # Prints package or archive.
  mkdir -p "$STATE"
  echo "$source" >"$STATE/source"
  record_existing_paths
  has_docker_group || : >"$STATE/group"
  echo "$OWNER" >"$STATE/owner"
  sync "$STATE"/*
}

start_engine() {
  if is_engine_active; then return; fi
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

is_engine_active() {
  local unit_state
  unit_state=$(print_engine_unit_state) || exit
  has_word "active reloading refreshing" "$unit_state"
}

print_engine_unit_state() { systemctl show -p ActiveState --value docker.service; }

# Reads the version from the dockerd binary, because an engine that is waiting for its cluster store
# does not respond. Prints `unknown` if the host has no dockerd that tells its version.
print_engine_version() {
  local banner version
  banner=$(dockerd --version 2>/dev/null) || banner=
  version=$(echo "$banner" | sed -n 's/^Docker version \([^, ]*\).*/\1/p') || exit
  echo "${version:-unknown}"
}

report_other_owner() {
  [ -s "$STATE/owner" ] || return 0
  echo "$SUBJECT: the stack $(cat "$STATE/owner") has installed it, and this stack is $OWNER, so it stays installed" >&2
}

remove_engine_unless_used() {
  local engine_users
  read_engine_users # Sets engine_users to containers, volumes and the like, or to nothing.
  if [ -n "$engine_users" ]; then
    hand_over_engine "it is in use ($engine_users)"
  else
    remove_engine
  fi
}

# hand_over_engine REASON: leaves the engine and its packages to the host's administrator.
hand_over_engine() {
  echo "$SUBJECT: $1, so it stays installed; this stack no longer manages it" >&2
  hand_over_packages engine
}
