# shellcheck source-path=components/overlay/engine
# Restarts this host's Docker engine while its containers keep running, which needs live-restore.
# The setting is added to daemon.json for the restart, and the file is then restored byte for byte.
#
# Callers test the result of restart_engine, so the functions of this file run without `set -e`.
. ../../host/library/engineRestart.sh
. ../../host/library/shown.sh
. ../../host/library/text.sh

# While the file is changed, its backup is $CONFIG.dockernet.
CONFIG=/etc/docker/daemon.json

containers_before_restart=

# Containers keep running if live-restore can be turned on. Otherwise they are started again.
restart_engine() {
  local exit_code=0
  lock_engine_for_restart || return
  restore_config || return # An interrupted run may have left its backup.
  systemctl daemon-reload || return
  read_running_containers
  # Turn live-restore on even if no container runs, because an engine with a cluster store cannot
  # reload the setting later. As a side effect, containers also survive the engine's next shutdown
  # (see started.sh).
  enable_live_restore || return
  if ! restart_docker_service; then
    restore_config
    return 1
  fi
  revert_live_restore || exit_code=$?
  start_containers "$containers_before_restart"
  return "$exit_code"
}

# Sets containers_before_restart. A later restart in the same run, such as a rollback, keeps the
# first list. An engine that does not answer has no list, and must be restarted all the same.
read_running_containers() {
  [ -z "$containers_before_restart" ] || return 0
  containers_before_restart=$(timeout 20 docker ps --quiet --no-trunc 2>/dev/null) || :
}

# Turns live-restore on if that is possible, and otherwise leaves daemon.json as it was.
enable_live_restore() {
  local start_command settings
  start_command=$(systemctl show -p ExecStart docker.service) || return
  # dockerd refuses to start when daemon.json repeats a flag.
  if contains "$start_command" " --live-restore"; then return 0; fi
  settings=$(print_settings_with_live_restore true "$CONFIG") || return 0
  apply_temporary_settings "$settings" || restore_config
}

# print_settings_with_live_restore VALUE FILE: prints the JSON settings in FILE with live-restore
# set to VALUE. Fails if FILE already sets live-restore, or cannot be read or parsed.
print_settings_with_live_restore() {
  if ! has_settings "$2"; then
    echo "{ \"live-restore\": $1 }"
    return 0
  fi
  python3 -I -c '
import json, sys
settings = json.load(sys.stdin)
if "live-restore" in settings:
    sys.exit(1)
settings["live-restore"] = sys.argv[1] == "true"
print(json.dumps(settings))
' "$1" <"$2" 2>/dev/null
}

# has_settings FILE: succeeds if FILE exists and is neither empty nor an empty JSON object. Exits if
# FILE cannot be read.
has_settings() {
  local settings
  [ -e "$1" ] || return 1
  settings=$(tr -d '[:space:]' <"$1") || exit
  [ -n "$settings" ] && [ "$settings" != '{}' ]
}

# apply_temporary_settings SETTINGS
apply_temporary_settings() {
  back_up_config || return
  write_config "$1" || return
  is_safe_to_reload || return 0
  reload_live_restore true
}

# An empty backup means that there was no daemon.json. Fails and leaves no backup if the copy is
# incomplete, so that the caller leaves daemon.json unchanged.
back_up_config() {
  if [ ! -e "$CONFIG" ]; then
    printf '' >"$CONFIG.dockernet"
  elif ! cp -p "$CONFIG" "$CONFIG.dockernet"; then
    rm -f "$CONFIG.dockernet"
    return 1
  fi
}

# write_config SETTINGS: writes daemon.json and verifies the content, because Docker does not start
# with a partly written file.
write_config() {
  local written
  printf '%s\n' "$1" >"$CONFIG" || return
  written=$(cat "$CONFIG") || return
  [ "$written" = "$1" ]
}

# Succeeds only if the engine says that it has no cluster store. After a reload (systemctl reload),
# Docker 20.10 stops announcing itself to etcd, and it hangs at the second reload. An engine with a
# store needs no reload, because it was started with live-restore on.
is_safe_to_reload() {
  local store
  store=$(print_cluster_store) || return 1
  [ -z "$store" ]
}

# reload_live_restore VALUE: makes the engine read daemon.json, and waits until it reports VALUE.
reload_live_restore() {
  local reported
  systemctl reload docker.service || return 1
  for _ in $(seq 50); do
    reported=$(print_engine_info '{{.LiveRestoreEnabled}}') || :
    if [ "$reported" = "$1" ]; then return 0; fi
    sleep 0.1
  done
  return 1
}

# print_engine_info FORMAT
print_engine_info() { timeout "${LOOK_SEC:-20}" docker info --format "$1" 2>/dev/null; }

# Restores daemon.json, even if the running engine has to keep live-restore until its next start.
revert_live_restore() {
  if [ -e "$CONFIG.dockernet" ] && is_safe_to_reload; then
    reload_without_live_restore || :
  fi
  restore_config
}

reload_without_live_restore() {
  local settings
  settings=$(print_settings_with_live_restore false "$CONFIG.dockernet") || return
  write_config "$settings" || return
  reload_live_restore false
}

# Restores daemon.json from the backup, if there is a backup. Copies instead of renaming, because
# daemon.json may be a symlink or a mount point.
restore_config() {
  if [ -s "$CONFIG.dockernet" ]; then
    cp -p "$CONFIG.dockernet" "$CONFIG" || return
    rm "$CONFIG.dockernet"
  elif [ -e "$CONFIG.dockernet" ]; then
    rm -f "$CONFIG" "$CONFIG.dockernet"
  fi
}
