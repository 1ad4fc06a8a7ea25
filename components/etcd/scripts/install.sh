# shellcheck source-path=components/etcd/scripts
# Installs etcd on this host from the distribution's package or from an archive, and removes etcd
# again. The file $STATE/program lists the folders of the etcd versions that a member needs.
# member.sh includes this file.
#
# Variables, in addition to the checksum variables of archives.sh:
#   SOURCE   package, archive or either. "either" means the package, unless the host has neither apt
#            nor an installed etcd package
#   URL      URL of the archive, with {arch} standing for the architecture
#   VERSION  version of the archive
#   V2       yes if the member serves the v2 API, otherwise no
#   LEAST_VERSIONS  if clients have prefixes: the oldest release of each line that may run
. ../../host/library/packages.sh
. ../../host/library/archives.sh
. ./packagedUnit.sh

if [ "${SOURCE-}" = either ]; then
  SOURCE=archive
  if has_apt || [ -x /usr/bin/etcd ]; then SOURCE=package; fi
fi

# Symlinks to the binaries of an installed archive. etcdutl exists only since etcd 3.5.
LINKS="/usr/local/bin/etcd /usr/local/bin/etcdctl /usr/local/bin/etcdutl"

# Sets wanted_version to the version of the package, which may not be installed yet.
check_package() {
  if [ -x /usr/bin/etcd ]; then
    wanted_version=$(print_etcd_version /usr/bin/etcd) || wanted_version= # It is refused below.
  else
    has_apt || refuse "no package etcd-server is installed, and there is no apt to install it"
    # Another script may be installing Docker, and an update of apt's lists deletes the cache file
    # that any other apt is writing.
    wanted_version=$(print_apt_candidate etcd-server) || wanted_version=
    if [ -z "$wanted_version" ]; then
      with_install_lock update_apt_lists
      wanted_version=$(print_apt_candidate etcd-server) || exit
    fi
    [ -n "$wanted_version" ] || refuse "the distribution has no package etcd-server"
  fi
  check_etcd_version "$wanted_version" "the package etcd-server"
}

# Sets wanted_version to the version of the archive.
check_archive() {
  local programs folder link
  wanted_version=${VERSION:?}
  check_etcd_version "$wanted_version" "the archive"
  check_checksum
  programs=$(list_archive_programs)
  # shellcheck disable=SC2086 # one word a program
  check_installable $programs
  folder=$(print_archive_folder)
  if [ -e "$folder" ] && [ ! -e "$folder/.dockernet" ]; then
    refuse "$folder exists already and was not installed by dockernet"
  fi
  for link in $LINKS; do
    is_free_for_link "$link" || refuse "$link exists already and was not installed by dockernet"
  done
}

# check_etcd_version VERSION ORIGIN: refuses an unsupported etcd version. ORIGIN names the package
# or archive in the error.
check_etcd_version() {
  case ${V2:?}-$1 in
  *-3.[345] | *-3.[345].* | no-3.6 | no-3.6.*) ;;
  no-*) refuse "$2 is etcd ${1:-of an unknown version}; without the v2 API, etcd 3.3 to 3.6 is supported" ;;
  *) refuse "$2 is etcd ${1:-of an unknown version}; Docker's cluster store needs the v2 API of etcd 3.3 to 3.5" ;;
  esac
  [ -z "${LEAST_VERSIONS-}" ] || check_least_version "$@"
}

# check_least_version VERSION ORIGIN
check_least_version() {
  local least
  for least in $LEAST_VERSIONS; do
    if [ "${least%.*}" = "${1%.*}" ] && [ "${1##*.}" -ge "${least##*.}" ]; then return 0; fi
  done
  refuse "$2 is etcd $1, in which a client can get around its prefixes; install the archive of ${LEAST_VERSIONS%% *}"
}

# is_free_for_link PATH: succeeds if there is nothing at PATH, or a symlink into an etcd archive.
is_free_for_link() {
  local target
  if [ ! -L "$1" ]; then
    [ ! -e "$1" ]
    return
  fi
  target=$(readlink "$1") || exit
  case $target in /usr/local/etcd-v*) return 0 ;; esac
  return 1
}

# The member's scripts and the labs' checks need ip, ss and curl.
install_tools() {
  adopt_old_package_list
  if has_apt; then ensure_programs etcd ip:iproute2 ss:iproute2 curl:curl; fi
}

# Earlier dockernet releases listed the packages that they installed for etcd in a separate file.
# Moves that list into the ledger, the host's record of installed packages (packages.sh).
adopt_old_package_list() {
  local old_list=/var/lib/dockernet-etcd.packages
  local old_packages
  [ -e "$old_list" ] || return 0
  old_packages=$(cat "$old_list")
  mkdir -p "$LEDGER"
  # shellcheck disable=SC2086 # one word a package
  set -- $old_packages
  add_to_ledger installed "$@"
  add_to_ledger needs.etcd "$@"
  if [ -e "$old_list.shared" ]; then add_to_ledger shared "$@"; fi
  rm -f "$old_list" "$old_list.shared"
}

# The file .dockernet in the archive's folder has the checksum of the archive that was unpacked.
install_archive() {
  local archive_folder wanted_checksum installed_checksum programs unpacked_version
  archive_folder=$(print_archive_folder)
  wanted_checksum=$(print_pinned_checksum)
  installed_checksum=$(print_file_if_present "$archive_folder/.dockernet")
  [ "$installed_checksum" != "${wanted_checksum:?}" ] || return 0
  programs=$(list_archive_programs)
  # shellcheck disable=SC2086 # one word a program
  ensure_programs etcd $programs
  unpack_archive etcd "$archive_folder.new" # Downloads the archive, and verifies the checksum.
  unpacked_version=$(print_etcd_version "$archive_folder.new/etcd") || unpacked_version=
  if [ "$unpacked_version" != "$VERSION" ]; then
    rm -rf "$archive_folder.new"
    refuse "$(print_masked_url) has etcd $unpacked_version, expected $VERSION"
  fi
  echo "$wanted_checksum" >"$archive_folder.new/.dockernet"
  rm -rf "$archive_folder"
  mv "$archive_folder.new" "$archive_folder"
}

# Prints the URL that archives.sh downloads.
print_archive_url() {
  local architecture
  architecture=$(print_architecture) || return
  echo "${URL:?}" | sed "s/{arch}/$architecture/g"
}

print_archive_folder() {
  local architecture
  architecture=$(print_architecture) || return
  echo "/usr/local/etcd-v${VERSION:?}-linux-$architecture"
}

install_package() {
  local package_status former_enablement
  if [ -x /usr/bin/etcd ] && [ -x /usr/bin/etcdctl ] && [ ! -e "$LEDGER/unfinished" ]; then
    return 0
  fi
  mkdir -p "$LEDGER"
  # Purging etcd-server deletes the user etcd and /etc/default/etcd. If either predates the package,
  # mark the package as shared, so that it is never purged.
  package_status=$(print_package_status etcd-server) || exit
  if [ -z "$package_status" ]; then
    if has_etcd_account passwd || [ -e "$PACKAGED_SETTINGS" ]; then
      add_to_ledger shared etcd-server
    fi
  fi
  # Installing Debian's package enables and starts etcd.service, so mask the unit first. A unit that
  # the host's administrator wrote cannot be masked, so a unit that was disabled is disabled again
  # afterwards.
  if is_packaged_unit_maskable; then mask_packaged_unit; fi
  former_enablement=$(print_packaged_enablement) || exit
  ensure_programs etcd /usr/bin/etcd:etcd-server /usr/bin/etcdctl:etcd-client
  if [ "$former_enablement" = disabled ]; then systemctl disable --quiet etcd.service; fi
}

# has_etcd_account DATABASE: succeeds if the user (passwd) or the group (group) etcd exists.
has_etcd_account() {
  local exit_code=0
  getent "$1" etcd >/dev/null || exit_code=$?
  case $exit_code in
  0) return 0 ;;
  2) return 1 ;;
  *) refuse "cannot tell whether the account etcd exists; getent $1 etcd says why" ;;
  esac
}

# Prints the folder with the binaries of the configured etcd version.
print_program_folder() {
  if [ "$SOURCE" = archive ]; then
    print_archive_folder
  else
    echo /usr/bin
  fi
}

add_version_in_use() {
  local folder last_folder
  folder=$(print_program_folder)
  last_folder=$(print_last_program_folder)
  [ "$folder" = "$last_folder" ] || echo "$folder" >>"$STATE/program"
}

link_programs() {
  local folder link
  [ "$SOURCE" = archive ] || return 0
  folder=$(print_archive_folder)
  for link in $LINKS; do
    if [ -e "$folder/${link##*/}" ]; then ln -sfn "$folder/${link##*/}" "$link"; fi
  done
}

# After a failed start, uninstalls any etcd version that the member's unit does not use.
uninstall_failed_version() {
  local last_command
  [ -e "$UNIT_FILE" ] || return 0
  last_command=$(print_last_command)
  echo "${last_command%%/etcd *}" >"$STATE/program"
  with_install_lock uninstall_unused_versions
}

# Removes the etcd archives, packages and unit mask that no member on this host needs any more.
uninstall_unused_versions() {
  local used_folders
  used_folders=$(list_used_program_folders) || exit
  uninstall_unused_archives "$used_folders"
  has_line "$used_folders" /usr/bin || uninstall_etcd_packages
  has_members || unmask_packaged_unit
}

list_used_program_folders() {
  local file folders
  for file in "${STATE%/*}"/dockernet-etcd-*/program; do
    folders=$(print_file_if_present "$file") || return
    echo "$folders"
  done
}

has_members() {
  local file
  for file in "${STATE%/*}"/dockernet-etcd-*/token; do
    if [ -e "$file" ]; then return 0; fi
  done
  return 1
}

# uninstall_unused_archives USED_FOLDERS
uninstall_unused_archives() {
  local folder link target
  for folder in /usr/local/etcd-v*-linux-*; do
    if [ ! -e "$folder/.dockernet" ] || has_line "$1" "$folder"; then continue; fi
    for link in $LINKS; do
      [ -L "$link" ] || continue
      target=$(readlink "$link")
      if [ "$target" = "$folder/${link##*/}" ]; then rm -f "$link"; fi
    done
    rm -rf "$folder"
  done
}

uninstall_etcd_packages() {
  local has_created_user=no
  adopt_old_package_list
  [ -d "$LEDGER" ] || return 0
  # Purging etcd-server deletes /var/lib/etcd. dockernet's members store nothing there, so any
  # content belongs to someone else. In that case, add the package to the `shared` list of
  # packages.sh, whose packages are never purged.
  if is_etcd_package_ours && [ -e /var/lib/etcd ]; then
    rmdir /var/lib/etcd 2>/dev/null || add_to_ledger shared etcd-server
  fi
  if is_etcd_package_only_ours; then has_created_user=yes; fi
  if has_members; then
    release_packages etcd etcd-server etcd-client # The remaining members need the tools.
  else
    release_packages etcd
  fi
  if [ "$has_created_user" = yes ]; then remove_etcd_user; fi
}

# In releases after Debian 13, purging the package leaves the user etcd behind.
remove_etcd_user() {
  local package_status
  package_status=$(print_package_status etcd-server) || exit
  [ -z "$package_status" ] || return 0
  has_etcd_account passwd || return 0
  userdel etcd
  if has_etcd_account group; then groupdel etcd; fi
}
