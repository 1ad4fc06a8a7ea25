#!/bin/sh
# systemd 258 and newer refuse cgroup v1. On a machine that has it they get v2 without controllers,
# which is enough for an engine.
set -eu
if [ "$(systemctl --version | awk 'NR == 1 { print $2 }')" -ge 258 ] && [ ! -e /sys/fs/cgroup/cgroup.controllers ]; then
  umount --recursive /sys/fs/cgroup
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
fi
exec sh /usr/local/sbin/entrypoint.sh
