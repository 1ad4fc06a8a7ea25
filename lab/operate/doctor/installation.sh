# shellcheck shell=sh
# Verb: installation. Prints what the next `up` does about the Docker engine of a host: repair, none
# or new. Changes nothing, and needs no root. Variable: OWNER (project/stack).

# shellcheck source=components/docker-engine/engine.sh
. ../../../components/docker-engine/engine.sh

installation() {
  if is_ours && ! is_complete; then
    echo "installation repair"
  elif has_engine; then
    echo "installation none"
  else
    echo "installation new"
  fi
}
