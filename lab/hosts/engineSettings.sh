# shellcheck source-path=lab/hosts
# The `settings` function prints how a host's Docker engine was started, as `KEY VALUE` lines:
#   - the command line, systemd unit and settings file (daemon.json, on one line) of dockerd
#   - the engine's bridge networks
#   - the number of dockerd threads that are stuck in a deleted network namespace
#   - the other engines discovered through gossip, if the engine has a cluster store
# The script changes nothing on the host and requires no variables.

. ../../components/overlay/engine/strays.sh
. ../../components/host/library/engineObjects.sh
. ../../components/host/library/gossip.sh

settings() {
  pid=$(cat /var/run/docker.pid 2>/dev/null)
  if [ -n "$pid" ] && [ -r "/proc/$pid/cmdline" ]; then
    echo "dockerd $pid $(tr '\0' ' ' <"/proc/$pid/cmdline")"
    stray_count=$(print_stray_thread_count "$pid") || stray_count=0
    [ "$stray_count" -eq 0 ] || echo "dockerd.strays $stray_count"
  fi
  file=$(tr '\0' '\n' <"/proc/${pid:-none}/cmdline" 2>/dev/null | sed -n '/^--config-file$/{n;p;}; s/^--config-file=//p')
  file=${file:-/etc/docker/daemon.json}
  [ ! -r "$file" ] || echo "daemon $(tr '\n' ' ' <"$file")"
  echo "daemon.file $file"
  if [ -d /run/systemd/system ] && systemctl is-active --quiet docker; then
    echo "dockerd.unit docker"
    if tr '\0' '\n' <"/proc/${pid:-none}/cmdline" 2>/dev/null | grep -q '^--cluster-store'; then
      echo "dockerd.met $(list_gossip_peers | paste -sd ' ' -)"
    fi
  fi
  command -v docker >/dev/null || return 0
  print_bridge_networks
}

# Prints nothing if the engine does not answer.
print_bridge_networks() {
  local LOOK_SEC="$((8 * ${SLOWNESS:-1}))"
  local ids networks
  ids=$(try_engine network ls --quiet --filter driver=bridge) || return 0
  networks=$(try_on_objects network "$ids" network inspect --format '{{json .}}') || return 0
  echo "networks [$(echo "$networks" | paste -sd , -)]"
}
