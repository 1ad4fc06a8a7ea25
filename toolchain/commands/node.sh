# shellcheck shell=sh
# Puts the Node.js that npm installed for this project first on PATH, if it runs on this machine.
# $root is the project's folder. node_modules/.bin cannot be relied on: each platform's package has
# the command node, and npm 9 and 10 remove that link together with the package that they do not
# need.
for packaged in "${root:?}"/node_modules/node-*/bin/node; do
  if "$packaged" --version >/dev/null 2>&1; then
    PATH=${packaged%/*}:$PATH
    break
  fi
done
