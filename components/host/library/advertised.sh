# print_swarm_addresses: prints the address and the data address with which this host's engine has
# entered its swarm, or nothing if the engine is in no swarm. Fails if the engine does not answer.
print_swarm_addresses() {
  local format='{{.Swarm.LocalNodeState}} {{.DockerRootDir}}'
  local answer saved_state address data_address
  answer=$(timeout 20 docker info --format "$format" </dev/null) || return
  case $answer in
  inactive*) return 0 ;;
  [a-z]*) ;;
  *) return 1 ;; # Some versions of the docker command succeed without an engine.
  esac
  # The engine's API does not report the data address.
  saved_state=$(cat "${answer#* }/swarm/docker-state.json") || return
  address=$(print_saved_address "$saved_state" AdvertiseAddr) || return
  [ -n "$address" ] || address=$(print_saved_address "$saved_state" LocalAddr) || return
  [ -n "$address" ] || return 1
  data_address=$(print_saved_address "$saved_state" DataPathAddr) || return
  echo "$address ${data_address:-$address}"
}

# print_saved_address JSON FIELD: prints the field's IPv4 address, without a port.
print_saved_address() { echo "$1" | sed -n "s/.*\"$2\":\"\\([0-9.]*\\).*/\\1/p"; }
