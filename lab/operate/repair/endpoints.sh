# shellcheck source-path=lab/operate/repair
# Finds and removes stale network endpoints in the cluster store (etcd). An endpoint is left behind
# if the host crashes, or if a container stops while etcd has no quorum. A container of the same
# name then fails to start with `endpoint with name … already exists in network …`.
#
# Verbs:
#   stale      Prints `endpoint NAME` for each stale network endpoint, and changes nothing.
#   release    Waits for a pending restart of the Docker engine, removes the stale endpoints, and
#              prints any that remain. Also restarts the engine if it can no longer attach
#              containers to networks.
#
# Variables:
#   SLOWNESS   The factor by which time limits are multiplied (default: 1).
. ../../../components/overlay/engine/endpoints.sh
. ../../../components/overlay/engine/unrestored.sh

stale() {
  local stale_endpoints
  read_store_and_address
  stale_endpoints=$(list_stale_endpoints "") || return
  [ -z "$stale_endpoints" ] || echo "$stale_endpoints" | sed 's/^[^ ]*/endpoint/'
}

# idle: waits until systemd has no pending job for docker.service. After a crash, the cluster
# store's systemd unit restarts the engine (ExecStartPost), and that restart may still be running.
idle() {
  tries=0
  while [ -n "$(systemctl show -p Job --value docker.service 2>/dev/null)" ] && [ $tries -lt $((90 * ${SLOWNESS:-1})) ]; do
    sleep 1
    tries=$((tries + 1))
  done
}

release() {
  idle
  read_store_and_address
  release_stale_endpoints "" || return
  if mark_if_unrestored; then
    systemctl restart docker.service || return
    idle
  fi
  stale
}
