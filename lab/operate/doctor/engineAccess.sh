# shellcheck shell=sh
# Verb: access. Asks the Docker engine of a host as the user of the SSH login, and prints a line
# `KEY VALUE` for each fact. Changes nothing. SLOWNESS, the factor of the time limit, is 1 by
# default.

# shellcheck source=components/host-script/path.sh
. ../../../components/host-script/path.sh

access() {
  # Pulumi's Docker provider runs the command with the PATH of the login.
  said=$(timeout "$((8 * ${SLOWNESS:-1}))" env PATH="${PATH%":$SYSTEM_PATH"}" docker version --format '{{.Server.Version}}' 2>&1)
  code=$?
  echo "access.code $code"
  [ "$code" -ne 0 ] || return 0
  printf '%s\n' "$said" | sed -n 's/^./access.said &/p'
  if getent group docker >/dev/null; then echo "access.dockerGroup yes"; fi
  id -G | tr ' ' '\n' | sed 's/^/access.gid /'
  endpoint=$(docker context inspect --format '{{.Endpoints.docker.Host}}' 2>/dev/null)
  case $endpoint in
  unix://*) stat -L -c 'access.socket %a %g %G %n' "${endpoint#unix://}" 2>/dev/null ;;
  esac
  return 0
}
