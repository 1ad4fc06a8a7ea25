# shellcheck source-path=lab/hosts
# Prints facts about a host as `KEY VALUE` lines. The entry points are `system`, `engine`, `facts`
# (which runs both `system` and `engine`) and `images`. The script changes nothing: no kernel module
# is loaded and no file is written. Variables:
#   MODULES   the kernel modules that `system` reports on, separated by spaces
#   SLOWNESS  the factor by which timeouts are multiplied (default: 1)

. ../../components/host/library/prelude.sh
. ../../components/host/library/kernelModule.sh
. ../../components/host/library/shown.sh

# Template for `docker version`. The first component in the output is the engine itself, and that
# component's name shows whether the engine is Docker or another product.
VERSION='engine.speaks {{.Server.APIVersion}} {{.Server.MinAPIVersion}}{{range .Server.Components}}{{"\n"}}engine.part {{.Name}}{{end}}'

# engine_packages: prints the Debian packages that provide the engine and the `docker` command, so
# that a suggested fix can name the missing package.
engine_packages() {
  has_program dpkg-query || return 0
  # shellcheck disable=SC2016 # fields of dpkg-query
  dpkg-query -W -f 'engine.package ${Package} ${db:Status-Status}\n' docker.io docker-ce docker-ce-cli 2>/dev/null
  dpkg-query -S /usr/bin/docker 2>/dev/null | sed -n 's|^\([a-z0-9.+-]*\): /usr/bin/docker$|engine.commandPackage \1|p'
}

engine() {
  if ! command -v docker >/dev/null; then
    echo "engine.missing docker"
    has_program dockerd || echo "engine.absent yes"
    engine_packages
    return
  fi
  # The Docker snap bundles its own dockerd, so dockerd is not on PATH although it is installed.
  if ! has_program dockerd && [ ! -e /snap/bin/docker ]; then
    echo "engine.daemonMissing yes"
    engine_packages
  fi
  [ -z "${DOCKER_API_VERSION:-}" ] || echo "engine.api $DOCKER_API_VERSION"
  said=$(timeout "$((8 * ${SLOWNESS:-1}))" docker info --format 'engine {{json .}}' 2>&1) || echo "engine.failed $?"
  printf '%s\n' "$said" | sed '/^engine {/!s/^/engine.said /'
  # The `docker` command may really be Podman's CLI installed under that name.
  docker --version 2>/dev/null | sed -n 's/^podman version/engine.part Podman/p'
  timeout "$((8 * ${SLOWNESS:-1}))" docker version --format "$VERSION" 2>/dev/null
  if store=$(print_cluster_store); then echo "engine.store $store"; fi
  root=$(printf '%s\n' "$said" | sed -n 's/.*"DockerRootDir":"\([^"]*\)".*/\1/p')
  df -Pk "${root:-/var/lib}" 2>/dev/null | awk -v at="${root:-/var/lib}" 'NR == 2 { print "disk", $4, at }'
}

# apparmor: prints whether apparmor_parser is installed, if the kernel has AppArmor enabled. The
# engine needs apparmor_parser to load the AppArmor profile for containers.
apparmor() {
  is_apparmor_enabled || return 0
  if has_program apparmor_parser; then echo "apparmor available"; else echo "apparmor missing"; fi
}

images() { timeout "$((8 * ${SLOWNESS:-1}))" docker image ls --format 'image {{.Repository}}:{{.Tag}}' 2>/dev/null; }

# proxies: prints a line `proxy WHOSE VARIABLE URL STATE` for each distinct proxy in the environment
# variables of this shell (WHOSE is `own`) or of dockerd (WHOSE is `engine`). STATE shows whether
# the proxy accepts connections: `open`, `shut` or `unknown`.
proxies() {
  {
    env | sed 's/^/own /'
    tr '\0' '\n' 2>/dev/null <"/proc/$(cat /var/run/docker.pid 2>/dev/null)/environ" | sed 's/^/engine /'
  } | sed -En 's/^(own|engine) ((https?|all)_proxy)=(.+)/\1 \2 \4/Ip' | sort -u -k 1,1 -k 3,3 | while read -r whose name url; do
    at=${url#*://}
    at=${at##*@}
    at=${at%%/*}
    case $at in *:*) ;; *) at=$at:80 ;; esac
    state=unknown
    if command -v bash >/dev/null; then
      # shellcheck disable=SC2016 # variables of the shell that is started
      if timeout "$((2 * ${SLOWNESS:-1}))" bash --norc -c '</dev/tcp/$0/$1' "${at%:*}" "${at##*:}" 2>/dev/null; then state=open; else state=shut; fi
    fi
    echo "proxy $whose $name $(printf '%s\n' "$url" | sed -E 's|^([a-z0-9]+://)?.*@|\1|') $state"
  done
}

facts() {
  system
  engine
}

system() {
  echo "time $(date +%s)"
  echo "user $(id -u) $(id -un)"
  echo "hostname $(hostname 2>/dev/null || cat /proc/sys/kernel/hostname)"
  echo "machine-id $(cat /etc/machine-id 2>/dev/null)"
  for name in ${MODULES-}; do echo "module.$name $(print_module_state "$name")"; done
  [ -d /proc/sys/net/bridge ] || echo "bridge-filter off"
  echo "forward $(cat /proc/sys/net/ipv4/ip_forward)"
  awk '$1 == "MemAvailable:" { print "memory", $2 }' /proc/meminfo
  for folder in /etc /usr/local /var/lib; do [ -w "$folder" ] || echo "unwritable $folder"; done
  ip -o -4 address show 2>/dev/null | while read -r _ device _ address _; do
    echo "address ${address%/*} $(cat "/sys/class/net/${device%%@*}/mtu")"
  done
  has_program ping || echo "ping missing"
  proxies
  apparmor
}
