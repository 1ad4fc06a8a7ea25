#!/bin/sh
# Replaces apt's sources with a folder of uncompressed packages.
set -eu

STOCK=/srv/stock
# What the components install. Debian 12 has no docker-cli.
OF_COMPONENTS='curl docker.io etcd-client etcd-server iproute2 iptables iputils-ping procps python3'
OF_TESTS='firewalld nftables strace tcpdump ufw'

apt-get update
cli=$(apt-cache pkgnames | grep -Fx docker-cli || :)
# shellcheck disable=SC2086 # one word a package
apt-get install -y --no-install-recommends --download-only $OF_COMPONENTS $cli $OF_TESTS

mkdir "$STOCK"
cd "$STOCK"
for package in /var/cache/apt/archives/*.deb; do
  file=$(dpkg-deb --field "$package" Package).deb
  dpkg-deb --raw-extract "$package" unpacked
  dpkg-deb -Znone --nocheck --build unpacked "$file"
  rm -r unpacked "$package"
  {
    dpkg-deb --field "$file"
    echo "Filename: ./$file"
    echo "Size: $(stat --format %s "$file")"
    echo "SHA256: $(sha256sum "$file" | cut -d ' ' -f 1)"
    echo
  } >>Packages
done

rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
echo "deb [trusted=yes] file:$STOCK ./" >/etc/apt/sources.list
# A container shares the machine's page cache, so not even a killed host loses unsynced files.
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsynced
