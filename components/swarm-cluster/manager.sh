# shellcheck shell=sh
# How scripts use the engine of a host in a swarm.
# shellcheck source=components/swarm-cluster/await.sh
. ./await.sh

# get PATH: what the engine's API answers, in one line; fails if it has no such object. The command
# `docker` starts many times slower than curl, on the processors on which tasks start.
get() { curl -sS -f -g -m 20 --noproxy '*' --unix-socket /var/run/docker.sock "http://engine/$1" 2>/dev/null; }

# in_swarm: fails if the engine is in no swarm, and so has no services, secrets and networks of one.
# A manager without a quorum reports networks as missing, so this refuses unless the managers
# answer. One request lasts until a new leader is elected.
in_swarm() {
  require_program curl curl
  for _ in 1 2; do
    if get nodes >/dev/null; then return; fi
    info=$(get info) || refuse "the Docker engine does not answer, so nothing was changed; start it, then try again"
    case $info in *'"LocalNodeState":"inactive"'*) return 1 ;; esac
  done
  refuse "the managers of its swarm do not answer, so nothing was changed: docker info on this host says why; if nothing of the swarm is needed, docker swarm leave --force"
}

require_manager() { in_swarm || refuse "this host is not in a swarm"; }

# request SEC PATH: sends standard input to the engine's API, in the body and not in an argument,
# which every user sees. Prints its answer, and the HTTP status as the last line.
request() {
  curl -sS -m "$1" --noproxy '*' --unix-socket /var/run/docker.sock -H 'Content-Type: application/json' --data-binary @- \
    -w '\nstatus %{http_code}' "http://engine/$2" 2>&1
}
