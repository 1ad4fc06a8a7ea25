# shellcheck source-path=components/host/docker
# Installs a missing Docker engine from the distribution's package if the package has an acceptable
# version, or else from Docker's static archive. engine.sh includes this file after packages.sh.
#
# Variables, in addition to the checksum variables of archives.sh:
#   OLDEST, NEWEST  range of acceptable major versions of the package
#   VERSION         version of the archive
#   URL             URL of the archive, with {arch} standing for the architecture
. ../library/architecture.sh
. ../library/archives.sh
. ../library/kernelModule.sh

# The archive gets a separate folder, so that its containerd and runc do not shadow the host's.
# SELinux labels files in this folder usr_t, which systemd runs as an unconfined service. Below
# /usr/local/lib the label would be lib_t, for which the SELinux policy has no such transition.
CURRENT_HOME=/usr/local/dockernet-engine
FORMER_HOME=/usr/local/lib/dockernet-engine
# The symlinks go into /usr/bin, because sudo's PATH may not include /usr/local/bin.
LINKS="/usr/bin/docker /usr/bin/dockerd"
UNIT_FILE=/etc/systemd/system/docker.service

# Refuses a host without Docker on which an installation would fail or do harm.
check_install() {
  if has_engine; then return; fi
  [ -d /run/systemd/system ] ||
    refuse "it is not installed, and this host does not run systemd; install Docker yourself"
  check_no_earlier_data
  check_programs
  has_apt || check_checksum
  check_pools
  check_kernel
}

check_no_earlier_data() {
  local folder
  for folder in containers image volumes; do
    [ ! -e "/var/lib/docker/$folder" ] ||
      refuse "it is not installed, but /var/lib/docker has the data of an earlier one; install that version again, or move the folder away"
  done
}

check_programs() {
  local for_engine for_archive
  for_engine=$(list_engine_programs) || exit
  for_archive=$(list_archive_programs) || exit
  # shellcheck disable=SC2086 # one word a program
  check_installable $for_engine $for_archive
}

# Prints the programs that Docker and the setup scripts need, as PROGRAM:PACKAGE.
list_engine_programs() {
  echo iptables:iptables ip:iproute2 curl:curl ps:procps
  # Only the labs' checks need ping, so do not require ping on a host that has no apt to install it.
  if has_apt; then echo ping:iputils-ping; fi
  # If the kernel has AppArmor enabled, Docker cannot start containers without apparmor_parser.
  if is_apparmor_enabled; then echo apparmor_parser:apparmor; fi
}

check_kernel() {
  local availability
  availability=$(print_module_state xt_addrtype) || exit
  [ "$availability" != missing ] ||
    refuse "it cannot start without the kernel module xt_addrtype; install it (Enterprise Linux: dnf install kernel-modules-extra-$(uname -r))"
}

# Prints where to install Docker from: `package` or `archive`.
choose_source() {
  if has_acceptable_package; then
    echo package
  else
    check_checksum
    echo archive
  fi
}

has_acceptable_package() {
  local version major
  has_apt || return 1
  update_apt_lists
  version=$(print_apt_candidate docker.io) || exit
  [ -n "$version" ] || return 1
  major=${version%%.*}
  [ "$major" -ge "${OLDEST:?}" ] && [ "$major" -le "${NEWEST:?}" ]
}

install_package() {
  local cli_version cli_package=docker.io
  # From Debian 13 on, the docker command is in the separate package docker-cli.
  cli_version=$(print_apt_candidate docker-cli) || exit
  if [ -n "$cli_version" ]; then cli_package=docker-cli; fi
  ensure_programs engine dockerd:docker.io "docker:$cli_package"
}

install_archive() {
  local programs link
  programs=$(list_archive_programs) || exit
  # shellcheck disable=SC2086 # one word a program
  ensure_programs engine $programs
  # The repair of a symlink must not upgrade an engine from the archive of an earlier release.
  if ! has_unpacked_engine; then
    unpack_archive docker "$ARCHIVE_HOME"
    check_unpacked_version
  fi
  for link in $LINKS; do ln -sfn "$ARCHIVE_HOME/${link##*/}" "$link"; done
  print_unit >"$UNIT_FILE"
}

has_unpacked_engine() {
  [ -e "${STATE:?}/complete" ] && [ -x "$ARCHIVE_HOME/dockerd" ] && [ -x "$ARCHIVE_HOME/docker" ]
}

# archives.sh calls this function.
print_archive_url() {
  local machine
  machine=$(uname -m) || return
  echo "${URL:?}" | sed "s/{arch}/$machine/g"
}

check_unpacked_version() {
  local banner
  banner=$("$ARCHIVE_HOME/dockerd" --version 2>&1) ||
    refuse "the engine of $(print_masked_url) does not run here: $banner"
  case $banner in
  "Docker version ${VERSION:?}"[!0-9]*) ;;
  *) refuse "$(print_masked_url) has $banner, expected $VERSION" ;;
  esac
}

# Prints docker.service for an engine from the archive. No containerd unit is needed, because
# dockerd starts the archive's containerd itself. KillMode=process lets containers survive a restart
# with live-restore.
print_unit() {
  cat <<EOF
[Unit]
Description=Docker engine
Wants=network-online.target
After=network-online.target firewalld.service

[Service]
Type=notify
Environment=PATH=$ARCHIVE_HOME:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
ExecStart=$ARCHIVE_HOME/dockerd
ExecReload=/bin/sh -c "kill -s HUP \$MAINPID"
Restart=always
RestartSec=2
TimeoutStartSec=infinity
Delegate=yes
KillMode=process
TasksMax=infinity

[Install]
WantedBy=multi-user.target
EOF
}

# Succeeds if the host has no dockerd, or if its dockerd comes from the docker.io package that
# dockernet installed. The installation may be incomplete.
is_from_package() {
  local daemon status
  daemon=$(command -v dockerd) || return 0
  case $daemon in /usr/local/* | /snap/*) return 1 ;; esac
  status=$(print_package_status docker.io) || exit
  case $status in '' | config-files) return 1 ;; esac
  has_ledger_entry installed docker.io
}

# Succeeds if each Docker binary and the unit file is either missing or belongs to the archive that
# dockernet installed. The installation may be incomplete.
is_from_archive() {
  local daemon program
  daemon=$(command -v dockerd) || daemon=
  for program in $LINKS $daemon; do
    if [ -e "$program" ] && ! is_archive_link "$program"; then return 1; fi
  done
  [ ! -s "$UNIT_FILE" ] || has_archive_unit
}

# Succeeds if a symlink or the unit file refers to ARCHIVE_HOME.
is_archive_used() {
  local link
  for link in $LINKS; do
    if is_archive_link "$link"; then return; fi
  done
  has_archive_unit
}

# is_archive_link PATH
is_archive_link() {
  local target
  [ -L "$1" ] || return 1
  target=$(readlink "$1") || exit
  [ "$target" = "$ARCHIVE_HOME/${1##*/}" ]
}

# False also for a user who may not read the unit file.
has_archive_unit() {
  local unit
  [ -r "$UNIT_FILE" ] || return 1
  unit=$(cat "$UNIT_FILE") || exit
  contains "$unit" "$ARCHIVE_HOME"
}

# If an earlier dockernet release unpacked Docker's archive under /usr/local/lib (FORMER_HOME), keep
# using that folder.
ARCHIVE_HOME=$FORMER_HOME
if [ ! -d "$ARCHIVE_HOME" ] && ! is_archive_used; then ARCHIVE_HOME=$CURRENT_HOME; fi
