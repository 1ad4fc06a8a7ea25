# shellcheck source-path=lab/operate/doctor
# The verb `installation` prints what the next `up` will do about the host's Docker engine: `repair`
# the installation, install a `new` engine, or nothing (`none`). The verb changes nothing, and does
# not need root.
#
# Variables:
#   OWNER  the mark that identifies this environment as an installation's owner: project/stack

. ../../../components/host/docker/engine.sh

installation() {
  if is_our_engine && ! is_installation_complete; then
    echo "installation repair"
  elif has_engine; then
    echo "installation none"
  else
    echo "installation new"
  fi
}
