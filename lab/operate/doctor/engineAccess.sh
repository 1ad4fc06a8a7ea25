# shellcheck source-path=lab/operate/doctor
# The verb `access` tests whether the SSH login's user can use the host's Docker engine without
# sudo. The verb prints a line `KEY VALUE` for each fact, and changes nothing.
#
# Variables:
#   SLOWNESS  the factor that extends the time limit of `docker version` on a slow host; default 1

. ../../../components/internal/shell/path.sh

access() {
  # Run docker with the login's original PATH, as Pulumi's Docker provider does.
  said=$(timeout "$((8 * ${SLOWNESS:-1}))" env PATH="${PATH%":$dockernet_system_path"}" docker version --format '{{.Server.Version}}' 2>&1)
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
