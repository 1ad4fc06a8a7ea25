# Reads facts about this host's engine from `docker info`. Newer versions of that command exit with
# 0 even if the engine does not respond, and then print empty values.

DEFAULT_POOL=10.0.0.0/8

# print_docker_info FORMAT
print_docker_info() { timeout "${LOOK_SEC:-20}" docker info --format "$1" 2>/dev/null </dev/null; }

# Prints inactive, pending, active, locked or error. Fails if the engine does not answer.
print_swarm_state() {
  local state
  state=$(print_docker_info '{{.Swarm.LocalNodeState}}') || return
  [ -n "$state" ] || return 1
  echo "$state"
}

# Prints the engine's data folder, such as /var/lib/docker. Fails if the engine does not answer.
print_engine_data_folder() {
  local data_folder
  data_folder=$(print_docker_info '{{.DockerRootDir}}') || return
  case $data_folder in
  /*) echo "$data_folder" ;;
  *) return 1 ;;
  esac
}

print_node_id() { print_docker_info '{{.Swarm.NodeID}}'; }

# Prints the id of the swarm that this engine manages. Prints nothing on a worker, and on a manager
# without a quorum.
print_managed_cluster_id() { print_docker_info '{{with .Swarm.Cluster}}{{.ID}}{{end}}'; }

# Prints the swarm's settings as `DATA_PORT [POOLS] POOL_PREFIX`. Works only on a manager.
print_swarm_settings() {
  local fields='{{.DataPathPort}} {{.DefaultAddrPool}} {{.SubnetSize}}'
  local settings
  settings=$(print_docker_info "{{with .Swarm.Cluster}}$fields{{end}}") || return
  [ -n "$settings" ] || return 1
  # An engine may report its default pool as an empty list.
  echo "$settings" | sed "s|\[\]|[$DEFAULT_POOL]|"
}
