#!/bin/sh
# Runs redis as the user redis, after giving that user the data. It needs the same capabilities as the official image's entrypoint,
# so that a container that lacks one fails with both.
set -eu

# Options or a configuration file alone are arguments of the server.
case ${1:-} in -* | *.conf) set -- redis-server "$@" ;; esac

# New files are private, unless the engine has set another umask.
[ "$(umask)" != 0022 ] || umask 0077

if [ "${1:-}" = redis-server ] && [ "$(id -u)" = 0 ]; then
  chown --recursive --no-dereference redis .
  set -- setpriv --reuid redis --regid redis --init-groups "$@"
fi
exec "$@"
