#!/bin/sh
# Installs the npm packages, including a Node.js that can run TypeScript, and then runs SCRIPT:
#   bootstrap.sh SCRIPT [ARG ...]
set -eu
cd "$(dirname "$0")/.."

case $PWD in
# Refuse a checkout path that other tools cannot handle. A PATH entry cannot contain a colon, and
# URLs and ssh_config(5) cannot contain a control character or a dollar sign before a brace.
*:* | *[[:cntrl:]]* | *"\${"*)
  echo "error: PATH and ssh cannot handle this checkout's path (it has a colon, a control character or a dollar sign before a brace): $PWD; move the checkout" >&2
  exit 1
  ;;
esac
# shellcheck source=toolchain/commands/proxy.sh
. toolchain/commands/proxy.sh
# installed: prints a fingerprint of the installed npm packages: the checksums of package-lock.json
# and of npm's record in node_modules, and the platform.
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
  # Disable install scripts: the only useful script would download a Pulumi plugin, and dockernet's
  # set-up installs the plugins anyway. Retry a stalled connection after one minute instead of npm's
  # default of five. The other options override user settings, such as NODE_ENV=production, that
  # would omit packages or their commands.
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
# Enable Node.js's compile cache as commands/environment.sh does, but only after the set-up has
# created the .dockernet folder.
[ ! -d .dockernet ] || export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE:-$PWD/.dockernet/compile-cache}"
exec node "$@"
