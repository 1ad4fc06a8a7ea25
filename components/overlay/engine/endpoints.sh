# shellcheck source-path=components/overlay/engine
# Releases stale endpoints: endpoints in the cluster store that belong to no container. No container
# can have the name or address of such an endpoint again (`endpoint with name … already exists in
# network …`).
#
# An endpoint counts as stale only if the store and the engine both answer. Any other endpoint is
# skipped without an error, because this cleanup also runs while etcd is down.
#
# Variables:
#   STORE      URL of the cluster store, as the engine reports it; may be empty
#   ADDRESS    the address that this engine advertises; if empty, nothing is released
#   ADDRESSES  the addresses of all live engines; if empty, the endpoints of other engines are kept
#
# In every function, an empty NETWORK_ID selects all networks.
. ../../etcd/scripts/etcdctl.sh
. ../../host/library/shown.sh
. ../../host/library/text.sh

# Sets STORE and ADDRESS, for a script that does not get them as inputs. Both are empty if the
# engine has no store or does not answer.
read_store_and_address() {
  local store_and_address advertised
  store_and_address=$(print_cluster_store) || store_and_address=
  STORE=${store_and_address% *}
  advertised=${store_and_address#* }
  ADDRESS=${advertised%:*}
}

# release_stale_endpoints NETWORK_ID
release_stale_endpoints() {
  local stale_endpoints network_id name
  if [ -n "${ADDRESS:-}" ] && is_too_new_for_stores 20; then
    disown_endpoints "$1"
    return
  fi
  stale_endpoints=$(list_stale_endpoints "$1") || return
  [ -n "$stale_endpoints" ] || return 0
  echo "$stale_endpoints" | while read -r network_id name; do
    release_endpoint "$network_id" "$name" || exit
  done
}

# list_stale_endpoints NETWORK_ID: prints a line `NETWORK_ID NAME` for each endpoint. Looks twice,
# because a container that is just starting has its endpoint before it runs.
list_stale_endpoints() {
  local first_look second_look key network_id name
  [ -n "${ADDRESS:-}" ] || return 0
  first_look=$(list_unused_endpoints "$1") || return
  [ -n "$first_look" ] || return 0
  sleep 2 || return
  second_look=$(list_unused_endpoints "$1") || return
  echo "$second_look" | while read -r key network_id name; do
    if has_line "$first_look" "$key $network_id $name"; then echo "$network_id $name"; fi
  done
}

# list_unused_endpoints NETWORK_ID: prints a line `KEY NETWORK_ID NAME` for each endpoint that no
# running container has at this moment.
list_unused_endpoints() {
  local keys key network_id endpoint name host_address
  # The listing also fails for a network that has never had an endpoint.
  keys=$(ask_store ls --recursive "/docker/network/v1.0/endpoint${1:+/$1}") || return 0
  for key in $keys; do
    case $key in
    */endpoint/*/*) ;;
    *) continue ;; # The key is a network's folder.
    esac
    network_id=${key%/*}
    network_id=${network_id##*/}
    endpoint=$(ask_store get "$key") || continue
    name=$(print_json_string "$endpoint" name) || return
    host_address=$(print_json_string "$endpoint" locator) || return
    if [ -z "$name" ] || [ -z "$host_address" ]; then continue; fi
    if is_endpoint_unused "$network_id" "$name" "$host_address"; then
      echo "$key $network_id $name"
    fi
  done
}

# ask_store ARGUMENT...: runs etcdctl with the v2 API against STORE, with the certificates that
# engine.sh has installed for this host's engine.
ask_store() {
  local tls_folder url_scheme
  tls_folder=$(print_active_certificates /var/lib/dockernet-cluster-store/certificates) || return
  url_scheme=$(print_scheme) || return
  call_etcdctl 10 etcdctl 2 "$url_scheme://${STORE#etcd://}" "$@" </dev/null 2>/dev/null
}

# print_json_string JSON FIELD
print_json_string() { echo "$1" | sed -n "s/.*\"$2\":\"\([^\"]*\)\".*/\1/p"; }

# is_endpoint_unused NETWORK_ID NAME HOST_ADDRESS: succeeds if the endpoint's host is gone, or if
# the endpoint belongs to this host and no container of that name runs on the network.
is_endpoint_unused() {
  local running_names
  if is_former_address "$3"; then return 0; fi
  [ "$3" = "$ADDRESS" ] || return 1
  running_names=$(timeout 20 docker ps --filter "network=$1" --format '{{.Names}}' 2>/dev/null) ||
    return 1
  ! has_line "$running_names" "$2"
}

# is_former_address ADDRESS: succeeds if the live engines are known, and none has this address.
is_former_address() { [ -n "${ADDRESSES:-}" ] && ! has_word "$ADDRESSES" "$1"; }

# release_endpoint NETWORK_ID NAME: fails only if a container does not get its name back.
release_endpoint() {
  local network_id="$1" name="$2" format='{{.Name}} {{.State.Running}}'
  local answer
  answer=$(timeout 20 docker container inspect --format "$format" "$name" 2>&1) || :
  case $answer in
  *"/$name false") disconnect_stopped_container "$network_id" "$name" ;;
  *"/$name true" | *[Nn]"o such container"*) force_disconnect "$network_id" "$name" ;;
  *" true" | *" false")
    echo "the endpoint $name was not released: the engine takes its name for the start of another container's id" >&2
    ;;
  *)
    echo "the endpoint $name was not released: the engine did not say whether its container exists" >&2
    ;;
  esac
}

# disconnect_stopped_container NETWORK_ID NAME: renames the container meanwhile, because the engine
# removes an endpoint by force only if it knows no container of that name.
disconnect_stopped_container() {
  local is_renamed=
  if timeout 20 docker rename "$2" "$2.released"; then is_renamed=yes; fi
  force_disconnect "$1" "$2"
  if [ -n "$is_renamed" ]; then timeout 20 docker rename "$2.released" "$2"; fi
}

# force_disconnect NETWORK_ID NAME: ignores a failure, so that the other endpoints are released.
force_disconnect() { timeout 60 docker network disconnect --force "$1" "$2" >/dev/null 2>&1 || :; }

# disown_endpoints NETWORK_ID: for an engine that no longer has cluster stores. Makes the unused
# endpoints look like those of a lost host, which the other engines release. Deleting their keys
# would leave the network's count of endpoints too high.
disown_endpoints() {
  local unused_endpoints key endpoint disowned
  unused_endpoints=$(list_unused_endpoints "$1") || return
  [ -n "$unused_endpoints" ] || return 0
  echo "$unused_endpoints" | while read -r key _; do
    endpoint=$(ask_store get "$key") || continue
    disowned=$(echo "$endpoint" | sed 's/"locator":"[^"]*"/"locator":"0.0.0.0"/') || exit
    ask_store set --swap-with-value "$endpoint" "$key" "$disowned" >/dev/null ||
      echo "the endpoint $key could not be released" >&2
  done
}
