# shellcheck shell=sh
# Restarts this host's Docker engine while its containers keep running, which needs live-restore.
# The setting is added to daemon.json for the restart, and the file is then restored byte for byte.
# The including script must include shown.sh, and define a function `info` that prints a field of
# `docker info`.
# shellcheck source=components/host-script/engineRestart.sh
. ../host-script/engineRestart.sh

CONFIG=/etc/docker/daemon.json

# has_settings FILE: succeeds if FILE exists and is neither empty nor an empty JSON object.
has_settings() {
  [ -e "$1" ] || return
  case $(tr -d '[:space:]' <"$1") in '' | '{}') return 1 ;; esac
}

# settings_with VALUE FILE: prints the JSON settings in FILE with live-restore set to VALUE. Fails
# if FILE already sets live-restore or cannot be parsed.
settings_with() {
  if ! has_settings "$2"; then
    echo "{ \"live-restore\": $1 }"
    return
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

# write_config SETTINGS: writes daemon.json and verifies the content, because Docker does not start
# with a partly written file.
write_config() { printf '%s\n' "$1" >"$CONFIG" && [ "$(cat "$CONFIG")" = "$1" ]; }

# Backs up daemon.json; an empty backup means that there was no daemon.json. Fails if the backup is
# incomplete, so that the caller leaves daemon.json unchanged.
keep_config() {
  if [ -e "$CONFIG" ]; then cp -p "$CONFIG" "$CONFIG.dockernet"; else printf '' >"$CONFIG.dockernet"; fi && return
  rm -f "$CONFIG.dockernet"
  return 1
}

# Turns live-restore on temporarily, so that containers keep running when the engine stops. Does
# nothing if dockerd has the flag --live-restore, because dockerd refuses to start when daemon.json
# repeats a flag.
lend_live_restore() {
  case $(systemctl show -p ExecStart docker.service) in *" --live-restore"*) return ;; esac
  if ! settings=$(settings_with true "$CONFIG"); then return 0; fi
  # Never reload (systemctl reload) an engine that has a cluster store: Docker 20.10 then stops
  # announcing itself to etcd, and hangs at the second reload. Such an engine needs no reload,
  # because it was started with live-restore on.
  if keep_config && write_config "$settings" && { ! store=$(print_cluster_store) || [ -n "$store" ] || reload true; }; then return; fi
  put_config_back
}

reload() {
  systemctl reload docker.service || return 1
  for _ in $(seq 50); do
    if [ "$(info '{{.LiveRestoreEnabled}}')" = "$1" ]; then return; fi
    sleep 0.1
  done
  return 1
}

return_live_restore() {
  if [ -e "$CONFIG.dockernet" ] && store=$(print_cluster_store) && [ -z "$store" ]; then
    if settings=$(settings_with false "$CONFIG.dockernet") && write_config "$settings"; then reload false || true; fi
  fi
  put_config_back
}

# Restores daemon.json from the backup. Copies instead of renaming, because daemon.json may be a
# symlink or a mount point.
put_config_back() {
  if [ -s "$CONFIG.dockernet" ]; then
    cp -p "$CONFIG.dockernet" "$CONFIG" && rm "$CONFIG.dockernet"
  elif [ -e "$CONFIG.dockernet" ]; then
    rm -f "$CONFIG" "$CONFIG.dockernet"
  fi
}

# restart: restarts the Docker engine. Containers keep running if live-restore can be turned on;
# otherwise the containers are started again afterwards. Callers test the result, so `set -e` is off.
running=
restart() {
  lock_engine_for_restart || return
  put_config_back || return
  systemctl daemon-reload || return
  running=${running:-$(timeout 20 docker ps --quiet --no-trunc 2>/dev/null || true)}
  # Turn live-restore on even if no container runs, because an engine with a cluster store cannot
  # reload the setting later. As a side effect, containers also survive the engine's next shutdown
  # (see started.sh).
  lend_live_restore || return
  if ! restart_docker_service; then
    put_config_back
    return 1
  fi
  config_code=0
  return_live_restore || config_code=$?
  start_containers "$running"
  return "$config_code"
}
