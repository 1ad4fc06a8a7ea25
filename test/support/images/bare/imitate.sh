#!/bin/sh
# imitate.sh RELEASE: gives a release of Debian the traits of a system that tests cannot install.
set -eu

# replace PATH PROGRAM: also after an upgrade of the package that has PATH.
replace() {
  dpkg-divert --quiet --local --no-rename --add "$1"
  cp --archive "$1" "$1.distrib"
  ln -sfn "$2" "$1"
}

# Ubuntu 26.04: uutils and sudo-rs.
ubuntu() {
  apt-get update
  apt-get install -y --no-install-recommends rust-coreutils sudo-rs
  rm -rf /var/lib/apt/lists/*
  for path in $(dpkg-query --listfiles coreutils | grep -E '^/usr/s?bin/.'); do
    program=/usr/lib/cargo/bin/coreutils/${path##*/}
    [ ! -e "$program" ] || replace "$path" "$program"
  done
  replace /usr/bin/sudo /usr/bin/sudo-rs
  sha256sum --version | grep uutils
  sudo --version 2>&1 | grep sudo-rs
}

# Rocky Linux: sh is bash, and sudo's PATH lacks /usr/local.
rocky() {
  ln -sfn bash /usr/bin/sh
  echo 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/path
}

case $1 in
testing) ubuntu ;;
trixie) rocky ;;
esac
