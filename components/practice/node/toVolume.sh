# Runs in a practice node, and prints the id of the disk that has etcd's data. A node of an early image has that data in its container:
# it is moved to the volume first, to where the entrypoint of a later image looks for it. Variable: DISK, the id of such a disk. It
# must be that of the container, by which the cluster has known it so far (lib/etcdRoster.ts).

PRIVATE=/var/lib/private
KEPT=/var/lib/docker/.private
MOUNT=/etc/systemd/system/var-lib-private.mount

# A member without a unit is started again by its own script.
stop_members() {
  # Not in a pipeline, where a failure would look like no members, whose data would then be copied while they write.
  listed=$(systemctl list-units --plain --no-legend --state=active,activating 'dockernet-etcd-*')
  units=$(echo "$listed" | cut -d ' ' -f 1)
  # shellcheck disable=SC2086 # one word a unit
  [ -z "$units" ] || systemctl stop $units
  for file in /run/dockernet-etcd-*.pid; do
    if [ -e "$file" ] && pid=$(cat "$file") && grep -qs etcd "/proc/$pid/comm"; then
      kill "$pid"
      timeout 20 tail --pid="$pid" -f /dev/null
    fi
  done
}

# Also after a failure. Their units require the mount once there is one.
start_members() {
  systemctl daemon-reload
  # shellcheck disable=SC2086 # one word a unit
  [ -z "${units-}" ] || systemctl start --no-block $units
}

copy() {
  (umask 077 && mkdir -p "$PRIVATE")
  for folder in /var/lib/dockernet-etcd-*; do
    if [ -d "$folder" ] && [ ! -L "$folder" ]; then
      mv "$folder" "$PRIVATE/"
      ln -s "private/${folder##*/}" "$folder"
    fi
  done
  # Without the mount unit, an earlier copy was never used.
  rm -rf "$KEPT.part"
  if [ "$(cat "$KEPT/.disk" 2>/dev/null)" = "${DISK:?}" ]; then rm -rf "$KEPT"; fi
  cp -a "$PRIVATE" "$KEPT.part"
  echo "$DISK" >"$KEPT.part/.disk"
  sync -f "$KEPT.part"
  mv -T "$KEPT.part" "$KEPT"
  printf '[Mount]\nWhat=%s\nWhere=%s\nOptions=bind\n[Install]\nWantedBy=local-fs.target\n' "$KEPT" "$PRIVATE" >"$MOUNT"
}

if [ ! -e "$PRIVATE/.disk" ]; then
  trap start_members EXIT
  stop_members
  [ -e "$MOUNT" ] || copy
  systemctl daemon-reload
  systemctl --quiet enable --now "${MOUNT##*/}"
fi
cat "$PRIVATE/.disk"
