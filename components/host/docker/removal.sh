# Removes a Docker engine that dockernet installed, together with the files, interfaces and firewall
# rules that the engine created at run time. engine.sh includes this file after source.sh.

# Paths that only Docker and containerd write to. A folder may still predate the installation, for
# example as a mount point that contains lost+found.
ENGINE_PATHS="/var/lib/docker /run/docker /run/docker.sock /run/docker.pid /etc/docker/key.json"
CONTAINERD_PATHS="/var/lib/containerd /opt/containerd /run/containerd"

# Folders that Docker and containerd create, but where other software may have added files since.
SHARED_FOLDERS="/etc/docker /etc/cni/net.d /etc/cni"

# Runs before the installation, and records the paths that remove_engine must keep.
record_existing_paths() {
  list_paths_and_entries "$ENGINE_PATHS $CONTAINERD_PATHS $SHARED_FOLDERS" >"${STATE:?}/before"
}

# Sets engine_users to what still uses the engine and so prevents its removal: containers, volumes,
# a swarm or a cluster store. Sets engine_users to nothing if the engine is unused.
# shellcheck disable=SC2034 # used by engine.sh
read_engine_users() {
  local users
  if ! is_installation_complete; then
    users=$(list_object_folders) || exit
    engine_users=${users%%"$NEWLINE"*}
  elif [ -e "${STORE_DROP_IN:?}" ]; then
    engine_users="a cluster store"
  else
    start_engine
    users=$(list_engine_users) ||
      refuse "cannot determine whether it has containers or volumes, so it was left installed; check that docker ps works there"
    engine_users=$(print_first_five "$users") || exit
  fi
}

# Prints the folders of containers and volumes, for an engine that is too incomplete to be asked.
list_object_folders() {
  local folder
  for folder in /var/lib/docker/containers /var/lib/docker/volumes; do
    [ -e "$folder" ] || continue
    find "$folder" -mindepth 1 -maxdepth 1 -type d || return
  done
}

list_engine_users() {
  timeout 60 docker ps --all --format 'container {{.Names}}' || return
  timeout 60 docker volume ls --format 'volume {{.Name}}' || return
  timeout 60 docker info --format '{{if ne .Swarm.LocalNodeState "inactive"}}a swarm{{end}}'
}

# print_first_five LINES: prints the lines as in "a, b, c, d, e and 2 more".
print_first_five() {
  echo "$1" | awk '
    $0 == "" { next }
    ++count <= 5 { printf "%s%s", (count > 1 ? ", " : ""), $0 }
    END { if (count > 5) printf " and %d more", count - 5 }'
}

remove_engine() {
  # Pruning the networks removes their bridges. Docker never removes docker0.
  if is_engine_active; then timeout 60 docker network prune --force >/dev/null; fi
  disable_engine_units
  remove_filter
  remove_firewall_rules
  [ ! -e /sys/class/net/docker0 ] || ip link delete docker0
  uninstall_programs
  systemctl daemon-reload
  systemctl reset-failed docker.service docker.socket containerd.service 2>/dev/null || :
  remove_new_paths "$ENGINE_PATHS"
  has_program containerd || remove_new_paths "$CONTAINERD_PATHS"
  remove_settings
  remove_empty_shared_folders
  restore_docker_group
}

disable_engine_units() {
  local unit load_state
  for unit in docker.socket docker.service; do
    load_state=$(systemctl show -p LoadState --value "$unit") || exit
    [ "$load_state" = not-found ] || systemctl --quiet disable --now "$unit" 2>/dev/null
  done
}

# Removes the iptables rules and chains that Docker leaves behind when it stops. IP forwarding and
# the FORWARD policy stay until the next boot, because other software may rely on them by now.
remove_firewall_rules() {
  local program table
  for program in iptables ip6tables; do
    has_program "$program" || continue
    for table in raw nat filter; do remove_rules_from_table "$program" "$table"; done
  done
}

# remove_rules_from_table PROGRAM TABLE: two kinds of chains are kept. DOCKER-USER holds the user's
# rules, and DOCKER_* chains belong to the outer engine when this host is itself a container.
remove_rules_from_table() {
  local program="$1" table="$2" rules rule_deletions chain_deletions
  rules=$("$program" -t "$table" -S 2>/dev/null) || return 0 # The kernel may lack the table.
  rules=$(select_lines "$rules" -Ev 'DOCKER(_|-USER)') || exit
  rule_deletions=$(echo "$rules" |
    sed -En 's/^-A (.*DOCKER|(FORWARD|POSTROUTING) .*docker0)/-D \1/p') || exit
  chain_deletions=$(echo "$rules" | sed -n 's/^-N \(DOCKER.*\)/-X \1/p') || exit
  echo "$rule_deletions" | xargs -r -L 1 "$program" -t "$table"
  echo "$chain_deletions" | xargs -r -L 1 "$program" -t "$table"
}

uninstall_programs() {
  local source
  source=$(cat "$STATE/source") || exit
  if [ "$source" = archive ]; then
    remove_archive
  elif is_installation_complete; then
    adopt_split_off_command
  fi
  BEFORE_PURGE=disarm_purge_script release_packages engine
}

remove_archive() {
  local link
  for link in $LINKS; do
    if is_archive_link "$link"; then rm "$link"; fi
  done
  rm -rf "$UNIT_FILE" "$ARCHIVE_HOME"
}

# An upgrade to Debian 13 has moved the docker command into the package docker-cli. That package
# must be removed too, or the leftover command would later be mistaken for a pre-existing engine.
adopt_split_off_command() {
  local automatic_package
  automatic_package=$(apt-mark showauto docker-cli) || exit
  if [ "$automatic_package" = docker-cli ]; then add_to_ledger installed docker-cli; fi
}

# Deletes the cleanup script that Debian's package runs when purged. That script would also delete
# files that were in /var/lib/docker before the installation.
disarm_purge_script() { rm -f /var/lib/docker/nuke-graph-directory.sh; }

# remove_new_paths PATHS: removes the paths and their entries, except those that existed before
# dockernet installed Docker.
remove_new_paths() {
  local paths path
  paths=$(list_paths_and_entries "$1") || exit
  echo "$paths" | while read -r path; do
    if [ -z "$path" ] || is_preexisting_path "$path"; then continue; fi
    unmount_below "$path" # Docker leaves its default network namespace mounted, for example.
    rm -rf --one-file-system "$path"
  done
}

# unmount_below PATH: unmounts the deepest mounts first, and PATH itself last.
unmount_below() {
  local mounts
  mounts=$(awk -v path="$1/" 'index($5 "/", path) == 1 { print $5 }' /proc/self/mountinfo) || exit
  mounts=$(echo "$mounts" | sort -r) || exit
  echo "$mounts" | xargs -r -n 1 umount
}

remove_empty_shared_folders() {
  local folder
  for folder in $SHARED_FOLDERS; do
    if is_preexisting_path "$folder"; then continue; fi
    rmdir "$folder" 2>/dev/null || :
  done
}

is_preexisting_path() {
  local preexisting_paths
  preexisting_paths=$(print_file_if_present "$STATE/before") || exit
  has_line "$preexisting_paths" "$1"
}

# list_paths_and_entries PATHS: prints each path that exists, after the entries directly inside it.
list_paths_and_entries() {
  local path
  for path in $1; do
    if [ -e "$path" ] || [ -L "$path" ]; then find "$path" -maxdepth 1 -depth || return; fi
  done
}
