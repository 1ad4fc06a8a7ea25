# shellcheck source-path=components/overlay/engine
# Reads and deletes the engines' registrations in etcd. An engine with a cluster store keeps a key
# /docker/nodes/ADDRESS:PORT there. engine.sh describes the variables.
. ../../etcd/scripts/etcdctl.sh
. ../../host/library/shown.sh
. ../../host/library/text.sh

print_store_url() { echo "etcd://${ENDPOINT#*://}"; }

# ask_etcd API ARGUMENT...: runs etcdctl against ENDPOINT with API version 2 or 3.
ask_etcd() {
  local api="$1"
  shift
  call_etcdctl 10 etcdctl "$api" "${ENDPOINT:?}" "$@" </dev/null 2>/dev/null
}

# Succeeds if the engine reports the expected cluster store, and etcd lists the engine. Exits if
# either does not answer, because a "no" makes up restart the engine.
is_registered_in_store() {
  local store_url reported_store registered_engines
  store_url=$(print_store_url) || exit
  reported_store=$(print_cluster_store) || refuse "it does not answer in time" 3
  [ "$reported_store" = "$store_url $ADDRESS:$PORT" ] || return 1
  registered_engines=$(list_registered_engines) || refuse "etcd does not answer at $ENDPOINT"
  has_line "$registered_engines" "$ADDRESS:$PORT"
}

# Prints a line ADDRESS:PORT for each engine. Fails if etcd does not answer.
list_registered_engines() {
  local answer
  if answer=$(call_etcdctl 10 etcdctl 2 "$ENDPOINT" ls /docker/nodes </dev/null 2>&1); then
    echo "$answer" | sed -n 's|^/docker/nodes/||p'
  else
    contains "$answer" "Key not found" # No engine has registered yet.
  fi
}

await_registration() {
  for _ in $(seq 60); do
    # A starting engine may not answer yet, so the subshell turns that error into another attempt.
    if (is_registered_in_store) 2>/dev/null; then return 0; fi
    sleep 0.5
  done
  return 1
}

# deregister_engine URL ADDRESS:PORT: deletes an engine's registration from the etcd member at URL,
# if that member answers. The registration would take a minute to expire, and another engine that
# starts in that time could try to join the stale address and end up isolated.
deregister_engine() {
  local tls_folder url_scheme
  tls_folder=$(print_active_certificates "$CERTIFICATES") || return 0
  url_scheme=$(print_scheme) || return 0
  call_etcdctl 5 etcdctl 2 "$url_scheme://${1#*://}" rm "/docker/nodes/$2" \
    </dev/null >/dev/null 2>&1 || :
}
