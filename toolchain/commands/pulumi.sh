#!/bin/sh
# The Pulumi CLI that the set-up chose, with the plugins, the backend and the passphrase that go with it.
set -eu
here=$(dirname "$(readlink -f "$0")")
root=$(cd "$here/../.." && pwd)
# shellcheck source=toolchain/commands/environment.sh
. "$here/environment.sh"
# What the settings file, the state or the engine may say against it, for commands that it may matter to.
for word; do
  case $word in
  preview | pre | up | update | destroy | down | dn | refresh | watch | config | import | cancel | state | rm | remove | delete | rename)
    node "$root/lab/beforePulumi.ts" "$@" || exit
    break
    ;;
  esac
done
# The CLI downloads no provider in a folder with both Pulumi.yaml and PulumiPlugin.yaml, as this one. --file takes a path, and works here.
case " $* " in
*" -f"* | *" --file"* | *" -C"* | *" --cwd"*) ;;
*" plugin install "*"resource "*) [ ! -e PulumiPlugin.yaml ] || cd / ;;
esac
# Two of this project's outputs are data for the lab command. Those of another program are for its user.
case " $* " in
*" -C"* | *" --cwd"*) ;;
*) [ "$(pwd -P)" != "$root" ] || export PULUMI_OPTION_SUPPRESS_OUTPUTS="${PULUMI_OPTION_SUPPRESS_OUTPUTS:-true}" ;;
esac
exec "$DOCKERNET_PULUMI" "$@"
