# shellcheck source-path=components/host/library
# Installs packages with apt and removes them again, along with their dependencies. Several scripts
# on one host may need the same package, so a ledger records which packages dockernet installed and
# which scripts need them. A script must include this file after prelude.sh.
. ./apt.sh
. ./text.sh

# The package ledger is a folder with these lists:
#   installed   the packages that dockernet installed
#   needs.USER  the packages that the script named USER needs
#   unfinished  the packages being installed; exists only until apt has finished
#   shared      the packages whose settings or data were on the host before dockernet installed them
LEDGER=/var/lib/dockernet-packages

has_install_lock=

# with_install_lock COMMAND...: runs the command under a host-wide lock, so that only one script at
# a time installs or removes programs.
with_install_lock() {
  # If up fails under the lock, down runs in a subshell of the shell that still holds the lock.
  if [ -n "$has_install_lock" ]; then
    "$@"
    return
  fi
  exec 9</usr/local
  flock -w 1200 9 ||
    refuse "another script on this host has been installing programs for twenty minutes"
  has_install_lock=yes
  "$@"
  has_install_lock=
  exec 9>&-
}

# check_installable PROGRAM:PACKAGE...: exits with an error if a program is missing and the host has
# no apt to install it with.
check_installable() {
  local pair
  if has_apt; then return; fi
  for pair; do require_program "${pair%:*}" "${pair#*:}"; done
}

# ensure_programs USER PROGRAM:PACKAGE...: records in the package ledger that the script named USER
# (such as etcd) needs these packages, and installs the package of each missing program.
# shellcheck disable=SC2086 # one word a package
ensure_programs() {
  local user="$1" pair needed='' missing=''
  shift
  for pair; do
    needed="$needed ${pair#*:}"
    has_program "${pair%:*}" || missing="$missing ${pair#*:}"
  done
  if [ -z "$missing" ] && [ ! -d "$LEDGER" ]; then return; fi
  mkdir -p "$LEDGER"
  add_to_ledger "needs.$user" $needed
  resume_unfinished_packages
  [ -z "$missing" ] || install_packages $missing
}

# Resumes an interrupted installation, but only for the packages that a script still needs.
# Installing the others would be unsafe: a script that was rolled back has also undone its
# precautions, such as masking etcd.service.
resume_unfinished_packages() {
  local unfinished needed package still_needed=
  [ -e "$LEDGER/unfinished" ] || return 0
  configure_pending_packages
  update_apt_lists
  apt_get install --fix-broken --no-install-recommends --no-remove
  unfinished=$(cat "$LEDGER/unfinished") || exit
  needed=$(list_needed_packages) || exit
  for package in $unfinished; do
    if has_line "$needed" "$package"; then still_needed="$still_needed $package"; fi
  done
  if [ -z "$still_needed" ]; then
    rm "$LEDGER/unfinished"
    return
  fi
  # shellcheck disable=SC2086 # one word a package
  install_packages $still_needed
}

# install_packages PACKAGE...: the ledger is written before apt runs, so that an interrupted
# installation can be resumed or undone.
install_packages() {
  local new_packages package status
  update_apt_lists
  new_packages=$(list_affected_packages install "$@") || exit
  for package in $new_packages; do
    status=$(print_package_status "$package") || exit
    if [ "$status" = config-files ]; then add_to_ledger shared "$package"; fi
    add_to_ledger installed "$package"
  done
  echo "$*" >"$LEDGER/unfinished"
  sync "$LEDGER"/*
  apt_get install --no-install-recommends --no-remove -o APT::Keep-Downloaded-Packages=false "$@"
  rm "$LEDGER/unfinished"
}

# release_packages USER [PACKAGE...]: records that the script USER no longer needs the given
# packages, or any package if none is given. Then removes the packages that dockernet installed and
# that no script needs. BEFORE_PURGE may name a function to call between `apt-get remove` and
# `apt-get purge`.
release_packages() {
  local user="$1"
  shift
  [ -d "$LEDGER" ] || return 0
  if [ $# -eq 0 ]; then
    rm -f "$LEDGER/needs.$user"
  else
    drop_from_ledger "needs.$user" "$*"
  fi
  if [ -e "$LEDGER/unfinished" ]; then configure_pending_packages; fi
  remove_unneeded_packages
  has_ledger_users || rm -r "$LEDGER"
}

# hand_over_packages USER: stops tracking the packages that the script named USER needs, but leaves
# them installed, as if the host's administrator had installed them.
hand_over_packages() {
  local needed
  [ -e "$LEDGER/needs.$1" ] || return 0
  needed=$(cat "$LEDGER/needs.$1") || exit
  drop_from_ledger installed "$needed"
  release_packages "$1"
}

# A shared package is removed but not purged, so that its settings and data stay.
# shellcheck disable=SC2086 # one word a package
remove_unneeded_packages() {
  local removable shared purgeable
  removable=$(list_removable_packages) || exit
  shared=$(print_file_if_present "$LEDGER/shared") || exit
  purgeable=$(subtract_packages "$removable" "$shared")
  [ -z "$removable" ] || apt_get remove $removable
  ${BEFORE_PURGE-}
  [ -z "$purgeable" ] || apt_get purge $purgeable
  drop_from_ledger installed "$removable"
}

# Prints the packages that dockernet installed, that no script needs, and that no other package
# depends on.
list_removable_packages() {
  local unneeded package
  unneeded=$(list_unneeded_packages) || exit
  [ -n "$unneeded" ] || return 0
  if is_purge_limited_to "$unneeded" "$unneeded"; then
    echo "$unneeded"
    return
  fi
  for package in $unneeded; do
    if is_purge_limited_to "$unneeded" "$package"; then echo "$package"; fi
  done
}

# Prints the packages that dockernet installed, that are still on the host, and that no script needs
# directly or as a dependency.
list_unneeded_packages() {
  local installed needed dependencies package status
  installed=$(print_file_if_present "$LEDGER/installed") || exit
  needed=$(list_needed_packages) || exit
  dependencies=$(list_package_dependencies "$needed") || exit
  for package in $installed; do
    if has_word "$needed $dependencies" "$package"; then continue; fi
    status=$(print_package_status "$package") || exit
    [ -z "$status" ] || echo "$package"
  done
}

# list_package_dependencies PACKAGES: apt-cache fails if it knows none of the packages. Any failure
# can be ignored, because is_purge_limited_to also protects the dependencies of needed packages.
list_package_dependencies() {
  local tree
  [ -n "$1" ] || return 0
  # shellcheck disable=SC2086 # one word a package
  tree=$(apt-cache depends --recurse --installed --important $1 2>/dev/null </dev/null) || :
  select_lines "$tree" '^[a-z0-9]'
}

# is_purge_limited_to ALLOWED PACKAGES: succeeds if a purge of PACKAGES would remove only packages
# that are in ALLOWED.
is_purge_limited_to() {
  local purged others
  # shellcheck disable=SC2086 # one word a package
  purged=$(list_affected_packages purge $2) || exit
  others=$(subtract_packages "$purged" "$1")
  [ -z "$others" ]
}

# subtract_packages PACKAGES EXCLUDED: prints each of PACKAGES that is not in EXCLUDED.
subtract_packages() {
  local package
  for package in $1; do
    has_word "$2" "$package" || echo "$package"
  done
}

# Prints the packages that any script needs.
list_needed_packages() {
  local list
  for list in "$LEDGER"/needs.*; do print_file_if_present "$list" || return; done
}

has_ledger_users() {
  set -- "$LEDGER"/needs.*
  [ -e "$1" ]
}

# has_ledger_entry LIST PACKAGE: exits the script if the list cannot be read.
has_ledger_entry() {
  local listed
  listed=$(print_file_if_present "$LEDGER/$1") || exit
  has_line "$listed" "$2"
}

# add_to_ledger LIST PACKAGE...: adds the packages to a list of the ledger, skipping duplicates.
add_to_ledger() {
  local list="$1" package
  shift
  for package; do
    has_ledger_entry "$list" "$package" || echo "$package" >>"$LEDGER/$list"
  done
}

# drop_from_ledger LIST PACKAGES
drop_from_ledger() {
  local listed
  if [ -z "$2" ] || [ ! -e "$LEDGER/$1" ]; then return; fi
  listed=$(cat "$LEDGER/$1") || exit
  subtract_packages "$listed" "$2" >"$LEDGER/next"
  mv "$LEDGER/next" "$LEDGER/$1"
}
