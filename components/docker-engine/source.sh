# shellcheck shell=sh
# Installs a missing Docker engine from the distribution's package if the package has an acceptable
# version, or else from Docker's static archive. engine.sh includes this file after packages.sh.
#
# Variables, in addition to the checksum variables of archives.sh:
#   OLDEST, NEWEST  range of acceptable major versions of the package
#   VERSION         version of the archive
#   URL             URL of the archive, with {arch} standing for the architecture
# shellcheck source=components/host-script/architecture.sh
. ../host-script/architecture.sh
# shellcheck source=components/host-script/archives.sh
. ../host-script/archives.sh
# shellcheck source=components/host-script/kernelModule.sh
. ../host-script/kernelModule.sh

# The archive gets a separate folder, so that its containerd and runc do not shadow the host's.
# SELinux labels files in this folder usr_t, which systemd runs as an unconfined service. Below
# /usr/local/lib the label would be lib_t, for which the SELinux policy has no such transition.
CURRENT_HOME=/usr/local/dockernet-engine
FORMER_HOME=/usr/local/lib/dockernet-engine
# The symlinks go into /usr/bin, because sudo's PATH may not include /usr/local/bin.
LINKS="/usr/bin/docker /usr/bin/dockerd"
UNIT_FILE=/etc/systemd/system/docker.service

archive_url() { echo "${URL:?}" | sed "s/{arch}/$(uname -m)/g"; }

check_install() {
  if has_engine; then return; fi
  [ -d /run/systemd/system ] || refuse "it is not installed, and this host does not run systemd; install Docker yourself"
  for folder in containers image volumes; do
    [ ! -e "/var/lib/docker/$folder" ] ||
      refuse "it is not installed, but /var/lib/docker has the data of an earlier one; install that version again, or move the folder away"
  done
  # shellcheck disable=SC2046 # one word a program
  can_have $(engine_programs) $(archive_programs)
  has_apt || check_checksum
  check_pools
  [ "$(module_state xt_addrtype)" != missing ] ||
    refuse "it cannot start without the kernel module xt_addrtype; install it (Enterprise Linux: dnf install kernel-modules-extra-$(uname -r))"
}

# Prints where to install Docker from: `package` or `archive`.
choose_source() {
  if has_apt; then
    fetch_lists
    major=$(candidate docker.io | cut -d . -f 1)
    if [ "${major:-0}" -ge "${OLDEST:?}" ] && [ "${major:-0}" -le "${NEWEST:?}" ]; then
      echo package
      return
    fi
  fi
  check_checksum
  echo archive
}

# Prints the programs that Docker and the setup scripts need, as PROGRAM:PACKAGE. If the kernel has
# AppArmor enabled, Docker cannot start containers without apparmor_parser.
engine_programs() {
  echo iptables:iptables ip:iproute2 curl:curl ps:procps
  # Only the labs' checks need ping, so do not require ping on a host that has no apt to install it.
  if has_apt; then echo ping:iputils-ping; fi
  if [ -d /sys/kernel/security/apparmor ] && grep -qsx Y /sys/module/apparmor/parameters/enabled; then echo apparmor_parser:apparmor; fi
}

# Succeeds if the host has no dockerd, or if its dockerd comes from the docker.io package that
# dockernet installed. The installation may be incomplete.
is_from_package() {
  daemon=$(command -v dockerd) || return 0
  case $daemon in /usr/local/* | /snap/*) return 1 ;; esac
  status=$(status_of docker.io) || exit
  [ "${status:-config-files}" != config-files ] && grep -Fqsx docker.io "${LEDGER:?}/installed"
}

# Succeeds if each Docker binary and the unit file is either missing or belongs to the archive that
# dockernet installed. The installation may be incomplete.
is_from_archive() {
  for link in $LINKS $(command -v dockerd); do
    [ ! -e "$link" ] || is_archive_link "$link" || return 1
  done
  [ ! -s "$UNIT_FILE" ] || is_archive_unit
}

is_archive_link() { [ "$(readlink "$1")" = "$ARCHIVE_HOME/${1##*/}" ]; }
is_archive_unit() { grep -Fqs "$ARCHIVE_HOME" "$UNIT_FILE"; }

is_archive_used() {
  for link in $LINKS; do if is_archive_link "$link"; then return; fi; done
  is_archive_unit
}

# If an earlier dockernet release unpacked Docker's archive under /usr/local/lib (FORMER_HOME), keep
# using that folder.
ARCHIVE_HOME=$FORMER_HOME
[ -d "$ARCHIVE_HOME" ] || is_archive_used || ARCHIVE_HOME=$CURRENT_HOME

install_package() {
  # From Debian 13 on, the docker command is in the separate package docker-cli.
  if candidate docker-cli >/dev/null; then command=docker-cli; else command=docker.io; fi
  need_programs engine dockerd:docker.io "docker:$command"
}

install_archive() {
  # shellcheck disable=SC2046 # one word a program
  need_programs engine $(archive_programs)
  unpack_archive docker "$ARCHIVE_HOME"
  found=$("$ARCHIVE_HOME/dockerd" --version 2>&1) || refuse "the engine of $(shown_url) does not run here: $found"
  case $found in "Docker version ${VERSION:?}"[!0-9]*) ;; *) refuse "$(shown_url) has $found, expected $VERSION" ;; esac
  for link in $LINKS; do ln -sfn "$ARCHIVE_HOME/${link##*/}" "$link"; done
  unit >"$UNIT_FILE"
}

# Prints docker.service for an engine from the archive. No containerd unit is needed, because
# dockerd starts the archive's containerd itself. KillMode=process lets containers survive a restart
# with live-restore.
unit() {
  cat <<EOF
[Unit]
Description=Docker engine $VERSION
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
