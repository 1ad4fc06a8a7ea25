# Puts the Node.js that npm installed for this project first on PATH, if that binary runs on this
# machine. The caller sets $root to the project's folder. The symlink node_modules/.bin/node may be
# missing: the Node.js package of every platform provides the command `node`, and npm 9 and 10
# delete the symlink when they remove another platform's package.
for packaged in "${root:?}"/node_modules/node-*/bin/node; do
  if "$packaged" --version >/dev/null 2>&1; then
    PATH=${packaged%/*}:$PATH
    break
  fi
done
