# shellcheck shell=sh
# Removes an engine that was installed here, with what it has made at run time. engine.sh includes
# this file after source.sh.

# Folders that only the engine and its containerd write to. Each may have been there before, as a
# mount point with lost+found.
ENGINE_FOLDERS="/var/lib/docker /run/docker /run/docker.sock /run/docker.pid /etc/docker/key.json"
CONTAINERD_FOLDERS="/var/lib/containerd /opt/containerd /run/containerd"

# Folders that they make, and that others may have filled since.
SHARED_FOLDERS="/etc/docker /etc/cni/net.d /etc/cni"

# shellcheck disable=SC2086 # one word a folder
note_folders() { find $ENGINE_FOLDERS $CONTAINERD_FOLDERS $SHARED_FOLDERS -maxdepth 1 >"${STATE:?}/before" 2>/dev/null || :; }

# Prints what keeps the engine from being removed; nothing if it is unused.
engine_users() {
  if ! is_complete; then
    find /var/lib/docker/containers /var/lib/docker/volumes -mindepth 1 -maxdepth 1 -type d 2>/dev/null | head -n 1
    return
  fi
  if [ -e "${STORE_DROP_IN:?}" ]; then
    echo "a cluster store"
    return
  fi
  start_engine
  used=$(
    timeout 60 docker ps --all --format 'container {{.Names}}' &&
      timeout 60 docker volume ls --format 'volume {{.Name}}' &&
      timeout 60 docker info --format '{{if ne .Swarm.LocalNodeState "inactive"}}a swarm{{end}}'
  ) || refuse "cannot determine whether it has containers or volumes, so it was left installed; check that docker ps works there"
  echo "$used" | grep . | awk 'NR <= 5 { printf "%s%s", (NR > 1 ? ", " : ""), $0 } END { if (NR > 5) printf " and %d more", NR - 5 }'
}

remove_engine() {
  # The engine removes the bridges of networks, but not its own.
  if systemctl --quiet is-active docker.service; then timeout 60 docker network prune --force >/dev/null; fi
  for unit in docker.socket docker.service; do
    [ "$(systemctl show -p LoadState --value $unit)" = not-found ] || systemctl --quiet disable --now $unit 2>/dev/null
  done
  remove_rules
  [ ! -e /sys/class/net/docker0 ] || ip link delete docker0
  if [ "$(cat "$STATE/source")" = archive ]; then
    for link in $LINKS; do if is_archive_link "$link"; then rm "$link"; fi; done
    rm -rf "$UNIT_FILE" "$ARCHIVE_HOME"
  elif is_complete && [ "$(apt-mark showauto docker-cli 2>/dev/null)" = docker-cli ]; then
    # An upgrade to Debian 13 has brought the command in this package. Left alone, it would pass for
    # an engine of the host's own.
    add_to installed docker-cli
  fi
  BEFORE_PURGE=keep_data release_packages engine
  systemctl daemon-reload
  systemctl reset-failed docker.service docker.socket containerd.service 2>/dev/null || :
  # shellcheck disable=SC2086 # one word a folder
  {
    remove_new $ENGINE_FOLDERS
    has_program containerd || remove_new $CONTAINERD_FOLDERS
  }
  remove_pools
  for folder in $SHARED_FOLDERS; do was_there "$folder" || rmdir "$folder" 2>/dev/null || :; done
  if getent group docker >/dev/null; then
    if [ -e "$STATE/group" ]; then groupdel docker; elif [ -e "$STATE/member" ]; then gpasswd --delete "$(cat "$STATE/member")" docker >/dev/null || :; fi
  fi
}

# Debian's package leaves this script for its purge, which would also delete what was in the folder
# before the installation.
keep_data() { rm -f /var/lib/docker/nuke-graph-directory.sh; }

# A stopped engine leaves its firewall rules. Forwarding and its policy stay until the next boot,
# because others may rely on them by now. DOCKER-USER has the user's rules, and chains named
# DOCKER_… are those of an outer engine, on a host that is a container.
remove_rules() {
  for program in iptables ip6tables; do
    has_program $program || continue
    for table in raw nat filter; do
      rules=$($program -t $table -S 2>/dev/null) || continue
      rules=$(echo "$rules" | grep -Ev 'DOCKER(_|-USER)' || :)
      echo "$rules" | grep -E '^-A (.*DOCKER|(FORWARD|POSTROUTING) .*docker0)' | sed 's/^-A/-D/' | xargs -r -L 1 $program -t $table
      echo "$rules" | sed -n 's/^-N \(DOCKER.*\)/-X \1/p' | xargs -r -L 1 $program -t $table
    done
  done
}

was_there() { grep -Fqx "$1" "$STATE/before"; }

# remove_new FOLDER...: removes what was not there before the installation.
remove_new() {
  find "$@" -maxdepth 1 -depth 2>/dev/null | while read -r path; do
    if was_there "$path"; then continue; fi
    # Such as the engine's default network namespace.
    awk -v path="$path/" 'index($5 "/", path) == 1 { print $5 }' /proc/self/mountinfo | sort -r | xargs -r -n 1 umount
    rm -rf --one-file-system "$path"
  done
}
