#!/bin/sh
# The Pulumi CLI that the set-up chose, with the plugins, the backend and the passphrase that go
# with it.
set -eu
# POSIX has no readlink -f.
here=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")
root=$(cd "$here/../.." && pwd)
# With the checkout's backend in PULUMI_BACKEND_URL, these two would log in to the checkout, or out
# of it.
case ${1-} in login | logout) changes_login=true ;; *) changes_login=false ;; esac
# shellcheck source=toolchain/commands/environment.sh
. "$here/environment.sh"
# A stack that was created before the user logged in stays in this checkout.
if [ -z "${PULUMI_BACKEND_URL:-}" ] && [ "$changes_login" = false ] && [ -d "$own/state/.pulumi/stacks" ]; then
  backend=$(node "$root/lab/backend.js" "$@") || exit
  [ "$backend" != checkout ] || use_checkout_backend
fi
# Checks the settings file, the state and the engine before commands that depend on them.
for word; do
  case $word in
  preview | pre | up | update | destroy | down | dn | refresh | watch | config | import | cancel | state | rm | remove | delete | rename)
    node "$root/lab/guard.js" "$@" || exit
    break
    ;;
  esac
done
# The CLI downloads no provider in a folder with both Pulumi.yaml and PulumiPlugin.yaml, as this
# one. --file takes a path, and works here.
case " $* " in
*" -f"* | *" --file"* | *" -C"* | *" --cwd"*) ;;
*" plugin install "*"resource "*) [ ! -e PulumiPlugin.yaml ] || cd / ;;
esac
# Hides only this project's outputs, two of which are data for the lab command.
case " $* " in
*" -C"* | *" --cwd"*) ;;
*) [ "$(pwd -P)" != "$root" ] || export PULUMI_OPTION_SUPPRESS_OUTPUTS="${PULUMI_OPTION_SUPPRESS_OUTPUTS:-true}" ;;
esac
exec "$DOCKERNET_PULUMI" "$@"
