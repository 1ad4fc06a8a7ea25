#!/bin/sh
# Runs the lab command: see lab/lab.ts.
set -eu
# POSIX has no readlink -f.
here=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")
root=$(cd "$here/../.." && pwd)
# These two need Pulumi only for an environment.
case ${1-} in explain | capture)
  # shellcheck source=/dev/null
  if [ ! -r "$root/.dockernet/machine" ] && ! (. "$here/environment.sh") 2>/dev/null; then
    . "$here/node.sh"
    exec node "$root/lab/standalone.ts" "$@"
  fi
  ;;
esac
# shellcheck source=toolchain/commands/environment.sh
. "$here/environment.sh"
exec node "$root/lab/main.js" "$@"
