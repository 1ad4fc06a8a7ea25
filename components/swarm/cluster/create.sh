# shellcheck source-path=components/swarm/cluster
# The steps of a swarm's first manager, which creates the swarm and hands out the join token.
# node.sh includes this file after membership.sh, and describes the variables.
. ../network/nodeNetworks.sh

# How long to wait for the managers to elect a leader.
ELECTION_SEC=90
# Where a swarm finds a /16 if a node has a network in the default pool. The search begins far from
# 10.0.0.0/16, whose neighbours are often peered networks, and ends with the only private /16 of
# 172.16.0.0/12 that Docker gives to no bridge.
SPARE_RANGES="10.61.0.0/16 10.62.0.0/15 10.64.0.0/10 10.0.0.0/8 172.16.0.0/16"

create_swarm() {
  local pools="${POOLS-}" pool messages
  check_others_have_no_swarm
  if [ -z "$pools" ]; then pools=$(print_spare_pool) || exit; fi
  set -- --advertise-addr "${ADDRESS:?}" --data-path-addr "$DATA_ADDRESS"
  set -- "$@" --data-path-port "${DATA_PORT:?}"
  for pool in $pools; do
    set -- "$@" --default-addr-pool "$pool"
  done
  if [ -n "${POOLS-}" ]; then set -- "$@" --default-addr-pool-mask-length "${POOL_PREFIX:?}"; fi
  # Do not print the output of a successful `docker swarm init`, because it contains a join token.
  messages=$(run_docker swarm init "$@" 2>&1) ||
    refuse "no swarm could be created: ${messages##*"$NEWLINE"}"
}

# Prints a pool that is clear of the nodes' networks, or nothing if the default pool is clear. The
# choice cannot wait for an overlay, because a new swarm gives its network `ingress` a subnet.
print_spare_pool() {
  local networks address pool
  networks=$(list_host_networks) || exit
  networks="$networks ${NODE_NETWORKS-}"
  for address in ${NODES-}; do networks="$networks $address/32"; done
  if is_clear_of "$DEFAULT_POOL" "$networks"; then return 0; fi
  pool=$(print_clear_subnet 16 "$SPARE_RANGES" "$networks") || exit
  [ -n "$pool" ] || refuse "the nodes' routes leave no /16 for the swarm's networks; set pools to an unused range"
  echo "$pool"
}

check_others_have_no_swarm() {
  local manager
  for manager in ${OTHERS-}; do
    if has_swarm "$manager"; then
      refuse "the manager $manager has a swarm, and this engine is in none; put that manager first, so that this one joins it"
    fi
  done
}

# has_swarm ADDRESS: succeeds if anything responds on the swarm manager port at ADDRESS. A host that
# is silent may still hold the swarm, so the script exits with an error. The exception is the first
# up of a swarm whose other managers the state does not record, because that host may not exist yet.
has_swarm() {
  local url="https://$1:$MANAGER_PORT/"
  local messages exit_code=0
  messages=$(curl -q -sv -k -m 3 --noproxy '*' -o /dev/null "$url" 2>&1) || exit_code=$?
  case $exit_code in
  7 | 28) ;; # curl could not connect, or has timed out.
  *) return 0 ;;
  esac
  if contains "$messages" "Connection refused"; then return 1; fi
  if [ "$VERB" = up ] && ! repairing; then return 1; fi
  refuse "this engine is not in a swarm, and the manager $1, which may still have the swarm, does not answer; start that host, and allow tcp/$MANAGER_PORT"
}

# Prints the lines `cluster ID` and `token TOKEN`, which the other nodes need in order to join.
print_join_details() {
  local token cluster_id
  token=$(await_join_token) || exit
  cluster_id=$(print_managed_cluster_id) || refuse "it does not answer"
  echo "cluster $cluster_id"
  echo "token $token"
}

# Prints the join token for workers, waiting if the managers must first elect a leader. While the
# swarm has no leader, one request may take 20 s, so both the time and the attempts are limited.
await_join_token() {
  local now deadline answer attempts=0
  now=$(date +%s) || return
  deadline=$((now + ELECTION_SEC))
  while [ "$attempts" -lt 30 ] && [ "$now" -lt "$deadline" ]; do
    if answer=$(run_docker swarm join-token --quiet worker 2>&1); then
      echo "$answer"
      return
    fi
    case $answer in
    *leader* | *deadline*) sleep 1 ;;
    *) refuse "it is not a manager of its swarm; promote it on a manager (docker node promote). If all managers are gone, the next update after docker swarm leave --force creates a new swarm" ;;
    esac
    attempts=$((attempts + 1))
    now=$(date +%s) || return
  done
  refuse_without_majority
}

refuse_without_majority() {
  refuse "it finds no majority of the managers of its swarm; $REVIVE_MANAGERS. If they lost their data, let one go on alone (docker swarm init --force-new-cluster)"
}
