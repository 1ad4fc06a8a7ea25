# shellcheck source-path=components/swarm/cluster
# Functions with which scripts call the Docker API of a swarm node. They use curl because the docker
# command starts many times slower, and takes CPU time from tasks that are starting.
. ../../host/library/ownEngine.sh
. ./await.sh
. ./locked.sh

check_swarm_managers_answer() { is_in_swarm || refuse "this host is not in a swarm"; }

# is_in_swarm: fails if the engine is not in a swarm, and so has no swarm services, secrets or
# networks. Exits the script if the managers do not respond, because a manager without a quorum
# wrongly reports networks as missing. During a leader election, a request blocks until a new leader
# is elected.
is_in_swarm() {
  local engine_info
  require_program curl curl
  for _ in 1 2; do
    if get_from_engine nodes >/dev/null; then return; fi
    engine_info=$(get_from_engine info) ||
      refuse "the Docker engine does not answer, so nothing was changed; start it, then try again"
    case $engine_info in
    *'"LocalNodeState":"inactive"'*) return 1 ;;
    *'"LocalNodeState":"locked"'*) refuse_locked ;;
    esac
  done
  refuse_silent_managers
}

refuse_silent_managers() {
  local last_resort=
  # Leaving the swarm lets a removal succeed, but helps no other verb.
  if [ "${VERB-}" = down ]; then
    last_resort=". If nothing of the swarm is needed: docker swarm leave --force"
  fi
  refuse "the managers of its swarm do not answer, so nothing was changed; docker info on this host says why. Without a quorum, $REVIVE_MANAGERS$last_resort"
}

# get_from_engine PATH: prints the Docker API's one-line response for PATH. Fails if the object does
# not exist, and also if the engine does not answer.
get_from_engine() {
  curl -q -sS -f -g -m 20 --noproxy '*' --unix-socket /var/run/docker.sock "http://engine/$1" \
    2>/dev/null
}

# post_to_engine SEC PATH: posts standard input to the Docker API, and prints the response with the
# HTTP status as the last line. The data is not passed as an argument, because every user on the
# host can see a process's arguments.
post_to_engine() {
  curl -q -sS -m "$1" --noproxy '*' --unix-socket /var/run/docker.sock \
    -H 'Content-Type: application/json' --data-binary @- \
    -w '\nstatus %{http_code}' "http://engine/$2" 2>&1
}
