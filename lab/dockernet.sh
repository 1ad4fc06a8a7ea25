#!/bin/sh
# Entry point of the `dockernet` command. npx also finds this script through package.json in a git
# checkout, where the script offers every subcommand of the `lab` command.
set -eu
# `readlink -f` is not portable, so fall back to Node.js to resolve the symlink to this script.
root=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")/..
[ ! -e "$root/lab/lab.ts" ] || exec sh "$root/toolchain/commands/lab.sh" "$@"
exec node "$root/dist/dockernet.cjs" "$@"
