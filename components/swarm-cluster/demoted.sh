# shellcheck shell=sh
# Waits until a worker has no certificate of a manager, which it keeps for some seconds after the
# managers list it as demoted. If they are away in that time, it joins them again, stops, and still
# counts for their majority: one manager alone never has it again. Variables: ROLE; REPAIRS of the
# roles, which make it run again; WITHIN, the time limit in seconds.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/swarm-cluster/await.sh
. ./await.sh

SUBJECT="Swarm mode of this host's Docker engine"

check() { as_root; }
down() { :; }

# The role is in the subject of the first certificate. No API tells it, and a host need not have
# openssl.
is_worker() { sed -n '/-END/q; /-BEGIN/!p' "$data/swarm/certificates/swarm-node.crt" | base64 -d | grep -aq swarm-worker; }

up() {
  [ "${ROLE:?}" = worker ] || return 0
  data=$(timeout 20 docker info --format '{{.DockerRootDir}}' </dev/null | grep '^/') || refuse "it does not answer; start it first"
  await "${WITHIN:?}" is_worker || refuse "it has no worker certificate after $WITHIN s; keep the managers running, and try again"
}
