#!/bin/sh
# Runs the Pulumi CLI that the set-up chose, with the matching plugins, backend and passphrase.
set -eu
# Resolve the symlink to this script. POSIX does not require readlink -f, so fall back to Node.js.
here=$(dirname "$(readlink -f "$0" 2>/dev/null || node --print 'fs.realpathSync(process.argv[1])' "$0")")
root=$(cd "$here/../.." && pwd)
# Do not select the checkout's backend for `pulumi login` and `pulumi logout`. These commands would
# then act on the checkout's backend instead of the user's.
case ${1-} in login | logout) changes_login=true ;; *) changes_login=false ;; esac
# shellcheck source=toolchain/commands/environment.sh
. "$here/environment.sh"
# A stack that was created before the user logged in to Pulumi keeps using this checkout's backend.
if [ -z "${PULUMI_BACKEND_URL:-}" ] && [ "$changes_login" = false ] && [ -d "$own/state/.pulumi/stacks" ]; then
  backend=$(node "$root/lab/backend.js" "$@") || exit
  [ "$backend" != checkout ] || use_checkout_backend
fi
# Before a Pulumi command that depends on the settings file, the state or the Docker engine, check
# all three with lab/guard.js.
for word; do
  case $word in
  preview | pre | up | update | destroy | down | dn | refresh | watch | config | import | cancel | state | rm | remove | delete | rename | \
    init | --create | -c | change-secrets-provider)
    node "$root/lab/guard.js" "$@" || exit
    break
    ;;
  esac
done
# The Pulumi CLI downloads no provider in a folder that has both Pulumi.yaml and PulumiPlugin.yaml,
# as this checkout does. So run `plugin install resource` from / instead. Stay in the folder for
# --file and --cwd, which may take a relative path.
case " $* " in
*" -f"* | *" --file"* | *" -C"* | *" --cwd"*) ;;
*" plugin install "*"resource "*) [ ! -e PulumiPlugin.yaml ] || cd / ;;
esac
# Hide the stack outputs, because two of them are raw data for the lab command. Do so only when
# Pulumi runs in this project's folder, so that other projects still show their outputs.
case " $* " in
*" -C"* | *" --cwd"*) ;;
*) [ "$(pwd -P)" != "$root" ] || export PULUMI_OPTION_SUPPRESS_OUTPUTS="${PULUMI_OPTION_SUPPRESS_OUTPUTS:-true}" ;;
esac
case " $* " in
*" destroy "* | *" down "* | *" dn "*) exec node "$root/lab/destroy.js" "$DOCKERNET_PULUMI" "$@" ;;
esac
exec "$DOCKERNET_PULUMI" "$@"
