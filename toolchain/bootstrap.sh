#!/bin/sh
# Installs the npm packages, with a Node.js that runs TypeScript, then runs a script:
#   bootstrap.sh SCRIPT [ARG ...]
set -eu
cd "$(dirname "$0")/.."

case $PWD in
# PATH cannot contain the colon; a URL and ssh_config(5) cannot contain the others.
*:* | *[[:cntrl:]]* | *"\${"*)
  echo "error: PATH and ssh cannot handle this checkout's path (it has a colon, a control character or a dollar sign before a brace): $PWD; move the checkout" >&2
  exit 1
  ;;
esac
# shellcheck source=toolchain/commands/proxy.sh
. toolchain/commands/proxy.sh
# installed: prints what identifies an installation: its lock file, its platform, and npm's own
# record of it.
installed() {
  cksum package-lock.json node_modules/.package-lock.json 2>/dev/null
  uname -sm
}

stamp=node_modules/.installed-lock
if [ "$(cat "$stamp" 2>/dev/null || true)" != "$(installed)" ]; then
  if ! [ -w . ] || { [ -e node_modules ] && ! [ -w node_modules ]; }; then
    echo "error: the npm packages cannot be installed: $PWD or its node_modules cannot be written by $(id -un);" \
      "run this as their owner, or use your own clone" >&2
    exit 1
  fi
  began=$(date +%s)
  echo "set-up: installing the npm packages of package-lock.json"
  # Install scripts are off: the only useful one would fetch a Pulumi plugin, which the set-up does
  # itself. A stalled connection is retried after one minute instead of npm's five. The other
  # options override user settings that would omit packages or their commands, such as
  # NODE_ENV=production.
  if ! npm ci --ignore-scripts --include=dev --include=optional --bin-links --package-lock --global=false --dry-run=false \
    --no-audit --no-fund --loglevel=error --fetch-timeout=60000 --fetch-retries=4; then
    echo "error: npm ci failed (see the output above); the packages come from $(npm config get registry)" >&2
    exit 1
  fi
  installed >"$stamp"
  echo "set-up: npm packages installed in $(($(date +%s) - began)) s"
fi

root=$PWD
PATH=$root/node_modules/.bin:$PATH
# shellcheck source=toolchain/commands/node.sh
. toolchain/commands/node.sh
export PATH
if ! node -e 'const [a, b] = process.versions.node.split("."); process.exit(a > 22 || (a == 22 && b >= 18) ? 0 : 1)'; then
  echo "error: dockernet needs Node.js 22.18 or newer; this machine has $(node --version), and npm has no newer one" \
    "for $(uname -s) $(uname -m)" >&2
  exit 1
fi
# As in commands/environment.sh, once the set-up has made the folder.
[ ! -d .dockernet ] || export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE:-$PWD/.dockernet/compile-cache}"
exec node "$@"
