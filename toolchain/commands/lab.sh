#!/bin/sh
# Sets the environment variables for Pulumi, then runs the lab command (lab/lab.ts).
set -eu
# Resolve the symlink to this script. POSIX does not require readlink -f, so fall back to Node.js.
here=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")
root=$(cd "$here/../.." && pwd)
# `lab explain` and `lab capture` need Pulumi only to read an environment's state. If Pulumi is not
# set up, run these commands from lab/standalone.ts, which works without Pulumi.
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
