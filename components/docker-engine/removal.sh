# shellcheck shell=sh
# Removes a Docker engine that dockernet installed, together with the files, interfaces and firewall
# rules that the engine created at run time. engine.sh includes this file after source.sh.

# Paths that only Docker and containerd write to. A folder may still predate the installation, for
# example as a mount point that contains lost+found.
ENGINE_FOLDERS="/var/lib/docker /run/docker /run/docker.sock /run/docker.pid /etc/docker/key.json"
CONTAINERD_FOLDERS="/var/lib/containerd /opt/containerd /run/containerd"

# Folders that Docker and containerd create, but where other software may have added files since.
SHARED_FOLDERS="/etc/docker /etc/cni/net.d /etc/cni"

# shellcheck disable=SC2086 # one word a folder
note_folders() { find $ENGINE_FOLDERS $CONTAINERD_FOLDERS $SHARED_FOLDERS -maxdepth 1 >"${STATE:?}/before" 2>/dev/null || :; }

# Prints what still uses the engine and so prevents its removal: containers, volumes, a swarm or a
# cluster store. Prints nothing if the engine is unused.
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
  # Pruning the networks removes their bridges. Docker never removes docker0, so docker0 is deleted
  # below.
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
    # An upgrade to Debian 13 has moved the docker command into the package docker-cli. Remove that
    # package too, or the leftover command would later be mistaken for a pre-existing engine.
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
  remove_settings
  for folder in $SHARED_FOLDERS; do was_there "$folder" || rmdir "$folder" 2>/dev/null || :; done
  if getent group docker >/dev/null; then
    if [ -e "$STATE/group" ]; then groupdel docker; elif [ -e "$STATE/member" ]; then gpasswd --delete "$(cat "$STATE/member")" docker >/dev/null || :; fi
  fi
}

# Deletes the cleanup script that Debian's package runs when purged. That script would also delete
# files that were in /var/lib/docker before the installation.
keep_data() { rm -f /var/lib/docker/nuke-graph-directory.sh; }

# Removes the iptables rules and chains that Docker leaves behind when it stops. IP forwarding and
# the FORWARD policy stay until the next boot, because other software may rely on them by now. Two
# kinds of chains are kept: DOCKER-USER holds the user's rules, and DOCKER_* chains belong to the
# outer engine when this host is itself a container.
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

# remove_new FOLDER...: removes the folders and their entries, except paths that existed before
# dockernet installed Docker.
remove_new() {
  find "$@" -maxdepth 1 -depth 2>/dev/null | while read -r path; do
    if was_there "$path"; then continue; fi
    # Before deleting a path, unmount everything below it, for example Docker's default network
    # namespace.
    awk -v path="$path/" 'index($5 "/", path) == 1 { print $5 }' /proc/self/mountinfo | sort -r | xargs -r -n 1 umount
    rm -rf --one-file-system "$path"
  done
}
