# shellcheck shell=sh
# Installs etcd on this host from the distribution's package or from an archive, and removes etcd
# again. member.sh includes this file.
#
# Variables, in addition to the checksum variables of archives.sh:
#   SOURCE   package, archive or either. "either" means the package, unless the host has neither apt
#            nor an installed etcd package
#   URL      URL of the archive, with {arch} standing for the architecture
#   VERSION  version of the archive
#   V2       yes if the member serves the v2 API, otherwise no
# shellcheck source=components/host-script/packages.sh
. ../host-script/packages.sh
# shellcheck source=components/host-script/archives.sh
. ../host-script/archives.sh
# shellcheck source=components/etcd-cluster/packagedUnit.sh
. ./packagedUnit.sh

if [ "${SOURCE-}" = either ]; then
  if has_apt || [ -x /usr/bin/etcd ]; then SOURCE=package; else SOURCE=archive; fi
fi

# Symlinks to the binaries of an installed archive. etcdutl exists only since etcd 3.5.
LINKS="/usr/local/bin/etcd /usr/local/bin/etcdctl /usr/local/bin/etcdutl"

# supported VERSION SUBJECT: sets WANTED to VERSION, or refuses an unsupported etcd version. SUBJECT
# names the package or archive in the error.
# shellcheck disable=SC2034 # used by upgrade.sh
supported() {
  case ${V2:?}-$1 in
  *-3.[345] | *-3.[345].* | no-3.6 | no-3.6.*) WANTED=$1 ;;
  no-*) refuse "$2 is etcd ${1:-of an unknown version}; without the v2 API, etcd 3.3 to 3.6 is supported" ;;
  *) refuse "$2 is etcd ${1:-of an unknown version}; Docker's cluster store needs the v2 API of etcd 3.3 to 3.5" ;;
  esac
}

archive_url() { echo "${URL:?}" | sed "s/{arch}/$(print_architecture)/g"; }
archive_home() { echo "/usr/local/etcd-v${VERSION:?}-linux-$(print_architecture)"; }

check_package() {
  if [ -x /usr/bin/etcd ]; then
    found=$(version_of /usr/bin/etcd)
  else
    has_apt || refuse "no package etcd-server is installed, and there is no apt to install it"
    # Another script may be installing Docker, and an update of apt's lists deletes the cache file
    # that any other apt is writing.
    candidate etcd-server >/dev/null || locked fetch_lists
    found=$(candidate etcd-server) || refuse "the distribution has no package etcd-server"
  fi
  supported "$found" "the package etcd-server"
}

check_archive() {
  supported "${VERSION:?}" "the archive"
  check_checksum
  # shellcheck disable=SC2046 # one word a program
  can_have $(archive_programs)
  home=$(archive_home)
  if [ -e "$home" ] && [ ! -e "$home/.dockernet" ]; then refuse "$home exists already and was not installed by dockernet"; fi
  for link in $LINKS; do
    case $(readlink "$link" || echo none) in
    none) [ ! -e "$link" ] || refuse "$link exists already and was not installed by dockernet" ;;
    /usr/local/etcd-v*) ;;
    *) refuse "$link exists already and was not installed by dockernet" ;;
    esac
  done
}

install_tools() {
  adopt_packages
  # The member's scripts and the labs' checks need ip, ss and curl.
  if has_apt; then need_programs etcd ip:iproute2 ss:iproute2 curl:curl; fi
}

# Earlier dockernet releases listed the packages that they installed for etcd in a separate file.
# Moves that list into the ledger, the host's record of installed packages (packages.sh).
adopt_packages() {
  listed=/var/lib/dockernet-etcd.packages
  [ -e "$listed" ] || return 0
  mkdir -p "$LEDGER"
  # shellcheck disable=SC2046 # one word a package
  for file in installed needs.etcd $([ ! -e "$listed.shared" ] || echo shared); do add_to "$file" $(cat "$listed"); done
  rm -f "$listed" "$listed.shared"
}

install_package() {
  if [ -x /usr/bin/etcd ] && [ -x /usr/bin/etcdctl ] && [ ! -e "$LEDGER/unfinished" ]; then return; fi
  mkdir -p "$LEDGER"
  # Purging etcd-server deletes the user etcd and /etc/default/etcd. If either predates the package,
  # mark the package as shared, so that it is never purged.
  status=$(status_of etcd-server) || exit
  if [ -z "$status" ] && { id etcd >/dev/null 2>&1 || [ -e "$PACKAGED_SETTINGS" ]; }; then add_to shared etcd-server; fi
  # Installing Debian's package enables and starts etcd.service, so mask the unit first. A unit that
  # the host's administrator wrote cannot be masked, so a unit that was disabled is disabled again
  # afterwards.
  if may_mask; then mask_packaged; fi
  was=$(packaged_state)
  need_programs etcd /usr/bin/etcd:etcd-server /usr/bin/etcdctl:etcd-client
  [ "$was" != disabled ] || systemctl disable --quiet etcd.service
}

install_archive() {
  home=$(archive_home)
  if [ "$(cat "$home/.dockernet" 2>/dev/null)" != "$(checksum)" ]; then
    # shellcheck disable=SC2046 # one word a program
    need_programs etcd $(archive_programs)
    unpack_archive etcd "$home.new"
    found=$(version_of "$home.new/etcd")
    if [ "$found" != "$VERSION" ]; then
      rm -rf "$home.new"
      refuse "$(shown_url) has etcd $found, expected $VERSION"
    fi
    checksum >"$home.new/.dockernet"
    rm -rf "$home"
    mv "$home.new" "$home"
  fi
}

program_folder() { if [ "$SOURCE" = archive ]; then archive_home; else echo /usr/bin; fi; }

link_programs() {
  [ "$SOURCE" = archive ] || return 0
  for link in $LINKS; do
    [ ! -e "$(archive_home)/${link##*/}" ] || ln -sfn "$(archive_home)/${link##*/}" "$link"
  done
}

has_members() { ls /var/lib/dockernet-etcd-*/token >/dev/null 2>&1; }

# Removes the etcd archives, packages and unit mask that no member on this host needs any more.
prune() {
  prune_archives
  prune_packages
  has_members || unmask_packaged
}

prune_archives() {
  for home in /usr/local/etcd-v*-linux-*; do
    if [ ! -e "$home/.dockernet" ] || grep -Fqsx "$home" /var/lib/dockernet-etcd-*/program; then continue; fi
    for link in $LINKS; do
      [ "$(readlink "$link")" != "$home/${link##*/}" ] || rm -f "$link"
    done
    rm -rf "$home"
  done
}

prune_packages() {
  if grep -Fqsx /usr/bin /var/lib/dockernet-etcd-*/program; then return; fi
  adopt_packages
  [ -d "$LEDGER" ] || return 0
  # Purging etcd-server deletes /var/lib/etcd. dockernet's members store nothing there, so any
  # content belongs to someone else. In that case, add the package to the `shared` list of
  # packages.sh, whose packages are never purged.
  if package_is_ours && [ -e /var/lib/etcd ] && ! rmdir /var/lib/etcd 2>/dev/null; then add_to shared etcd-server; fi
  made_user=
  if package_is_only_ours; then made_user=yes; fi
  if has_members; then
    release_packages etcd etcd-server etcd-client
  else
    release_packages etcd
  fi
  # In releases after Debian 13, purging the package leaves the user etcd behind, so delete the user
  # explicitly.
  status=$(status_of etcd-server) || exit
  if [ -n "$made_user" ] && [ -z "$status" ] && id etcd >/dev/null 2>&1; then
    userdel etcd
    ! getent group etcd >/dev/null || groupdel etcd
  fi
}
