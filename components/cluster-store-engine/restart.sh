# shellcheck shell=sh
# Restarts this host's Docker engine while its containers keep running, which needs live-restore.
# The setting is added to daemon.json for the restart, and the file is then restored byte for byte.
# The including script defines info, which prints a field of `docker info`, and includes shown.sh.

CONFIG=/etc/docker/daemon.json

# has_settings FILE: whether the file exists and contains settings.
has_settings() {
  [ -e "$1" ] || return
  case $(tr -d '[:space:]' <"$1") in '' | '{}') return 1 ;; esac
}

# settings_with VALUE FILE: prints a file's settings with live-restore set to VALUE. Fails if the
# file already sets it or cannot be parsed.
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

# write_config SETTINGS: whether the file has them afterwards. An engine does not start with half a
# file.
write_config() { printf '%s\n' "$1" >"$CONFIG" && [ "$(cat "$CONFIG")" = "$1" ]; }

# An empty copy stands for no file. Without a whole copy the file is not changed.
keep_config() {
  if [ -e "$CONFIG" ]; then cp -p "$CONFIG" "$CONFIG.dockernet"; else printf '' >"$CONFIG.dockernet"; fi && return
  rm -f "$CONFIG.dockernet"
  return 1
}

# An engine without live-restore stops its containers when it stops. One that has it on its command
# line does not start if the file sets it, too.
lend_live_restore() {
  case $(systemctl show -p ExecStart docker.service) in *" --live-restore"*) return ;; esac
  if ! settings=$(settings_with true "$CONFIG"); then return 0; fi
  # An engine with a cluster store must not reload its settings: 20.10 then stops announcing itself
  # to the store, and hangs at the second reload. It was started with live-restore anyway.
  if keep_config && write_config "$settings" && { ! store=$(shown_store) || [ -n "$store" ] || reload true; }; then return; fi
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
  if [ -e "$CONFIG.dockernet" ] && store=$(shown_store) && [ -z "$store" ]; then
    if settings=$(settings_with false "$CONFIG.dockernet") && write_config "$settings"; then reload false || true; fi
  fi
  put_config_back
}

# Into the same file, which may be a link or a mount.
put_config_back() {
  if [ -s "$CONFIG.dockernet" ]; then
    cp -p "$CONFIG.dockernet" "$CONFIG" && rm "$CONFIG.dockernet"
  elif [ -e "$CONFIG.dockernet" ]; then
    rm -f "$CONFIG" "$CONFIG.dockernet"
  fi
}

# Waits for a restart that the engine has queued itself (ExecStartPost in drop_in), which also needs
# the setting.
await_idle() {
  for _ in $(seq 180); do
    if [ -z "$(systemctl show -p Job --value docker.service)" ]; then return; fi
    sleep 0.5
  done
  return 1
}

# Waits until no script uses the engine (engineInUse.sh), and keeps others from it until this one
# ends.
unused=
await_unused() {
  if [ "$unused" = yes ] || ! command -v flock >/dev/null; then return; fi
  unused=yes
  exec 9</run
  flock --nonblock 9 || {
    echo "waiting for images that this host's engine is loading" >&2
    flock 9
  }
}

# Restarts the engine. Containers keep running if live-restore can be set, and are started again
# otherwise.
running=
restart() {
  await_unused
  put_config_back
  systemctl daemon-reload
  running=${running:-$(timeout 20 docker ps --quiet --no-trunc 2>/dev/null || true)}
  # Needed even if no container runs, because an engine with a store cannot reload the setting
  # later. Until its next start, containers also keep running at a shutdown of the engine (see
  # started.sh).
  lend_live_restore
  # Restarts count towards the unit's limit, and a restart blocks while the store has no quorum.
  systemctl reset-failed docker.service docker.socket 2>/dev/null || true
  if ! { timeout 90 systemctl restart docker.service && await_idle; }; then
    put_config_back
    return 1
  fi
  return_live_restore
  for container in $running; do
    timeout 60 docker start "$container" >/dev/null 2>&1 || echo "container $container did not come back" >&2
  done
}
