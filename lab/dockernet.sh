#!/bin/sh
# The command dockernet. npx takes it from package.json in a checkout too, where it has every verb
# of lab.
set -eu
# POSIX has no readlink -f.
root=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")/..
[ ! -e "$root/lab/lab.ts" ] || exec sh "$root/toolchain/commands/lab.sh" "$@"
exec node "$root/dist/dockernet.cjs" "$@"
