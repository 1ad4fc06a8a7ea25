# Sets the environment variables for Pulumi and for the lab command. lab.sh and pulumi.sh source
# this file after setting $root to the project's folder. The user's variables are kept where
# possible.
: "${root:?}"
own=$root/.dockernet

# Find the user's Pulumi home as the Pulumi CLI does: in the home folder that the passwd database
# lists for the account, regardless of HOME.
account=$(getent passwd "$(id -u)" 2>/dev/null | cut -d: -f6)
[ -d "$account" ] || account=${HOME:-}
home=${PULUMI_HOME:-$account/.pulumi}
credentials=${PULUMI_CREDENTIALS_PATH:-$home}

# pulumi_on_path: prints the path of the user's Pulumi CLI. Skips node_modules/.bin, where `pulumi`
# is only dockernet's wrapper script.
pulumi_on_path() {
  IFS=:
  for folder in $PATH; do
    case $folder in */node_modules/.bin) continue ;; esac
    if [ -x "$folder/pulumi" ]; then
      printf '%s\n' "$folder/pulumi"
      return
    fi
  done
}

if [ -d "$own" ] && ! { [ -r "$own" ] && [ -x "$own" ]; }; then
  echo "error: $own belongs to $(stat -c %U "$own" 2>/dev/null || echo another user), who ran this checkout before: run this as that user," \
    "or use your own clone" >&2
  exit 2
elif [ -f "$own/machine" ]; then
  # The set-up writes the file .dockernet/machine, which defines DOCKERNET_PULUMI, DOCKERNET_PATH,
  # DOCKERNET_ORIGIN and DOCKERNET_HOME.
  # shellcheck source=/dev/null
  . "$own/machine"
  if [ ! -x "$DOCKERNET_PULUMI" ]; then
    echo "error: the Pulumi CLI of the set-up, $DOCKERNET_PULUMI, is missing or belongs to another machine; run npm run setup" >&2
    exit 2
  fi
else
  DOCKERNET_PULUMI=$(pulumi_on_path)
  if [ -z "$DOCKERNET_PULUMI" ]; then
    echo "error: this checkout is not set up on this machine, and there is no pulumi on PATH; run npm start, or" \
      "npm run setup -- ENVIRONMENT for the set-up alone" >&2
    exit 2
  fi
  DOCKERNET_PATH=${DOCKERNET_PULUMI%/*}
  DOCKERNET_ORIGIN=
  DOCKERNET_HOME=
fi
# shellcheck source=toolchain/commands/engine.sh
. "$root/toolchain/commands/engine.sh"

PATH=$DOCKERNET_PATH:$own/bin:$root/node_modules/.bin:$PATH
# Prepend the project's Node.js to PATH only after the Pulumi CLI's folder has been added. The CLI's
# folder, for example /usr/local/bin, may contain an older node that would otherwise win.
# shellcheck source=toolchain/commands/node.sh
. "$root/toolchain/commands/node.sh"
PULUMI_HOME=$home
PULUMI_SKIP_UPDATE_CHECK=true
# The Pulumi CLI allocates much short-lived memory at startup. Running Go's garbage collector less
# often saves a third of the CPU time.
GOGC=${GOGC:-400}
# With Node.js's compile cache, the Pulumi SDK loads about a second faster in every preview and up.
NODE_COMPILE_CACHE=${NODE_COMPILE_CACHE:-$own/compile-cache}
# Make Pulumi start Node.js programs through toolchain/runProgram.cjs. Otherwise a Pulumi language
# host that was built from source would compile the TypeScript instead of leaving that to Node.js.
PULUMI_LANGUAGE_NODEJS_RUN_PATH=${PULUMI_LANGUAGE_NODEJS_RUN_PATH:-$root/toolchain/runProgram.cjs}
# Raise Pulumi's parallelism on small machines. The default is four operations per processor, but
# most operations use no CPU: they wait for a container or a service to become healthy.
if [ -z "${PULUMI_PARALLEL:-}" ] && [ "$(nproc 2>/dev/null || echo 1)" -lt 8 ]; then
  PULUMI_PARALLEL=32
  export PULUMI_PARALLEL
fi
# Use Docker's default buildx builder. The base images exist only in the Docker engine, and a
# builder that the user selected may not see those images.
BUILDX_BUILDER=default
export BUILDX_BUILDER GOGC NODE_COMPILE_CACHE PATH DOCKERNET_PULUMI PULUMI_HOME PULUMI_LANGUAGE_NODEJS_RUN_PATH PULUMI_SKIP_UPDATE_CHECK
if [ -n "${DOCKERNET_IMAGES:-$DOCKERNET_ORIGIN}" ]; then
  DOCKERNET_IMAGES=${DOCKERNET_IMAGES:-$DOCKERNET_ORIGIN}
  export DOCKERNET_IMAGES
fi
# shellcheck source=toolchain/commands/proxy.sh
. "$root/toolchain/commands/proxy.sh"

if [ -n "$DOCKERNET_HOME" ]; then
  # If the providers could not be downloaded, the set-up builds them from source and installs them
  # in a separate Pulumi home. Use that home, but keep the user's credentials.
  PULUMI_CREDENTIALS_PATH=$credentials
  PULUMI_HOME=$DOCKERNET_HOME
  PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION=true
  export PULUMI_CREDENTIALS_PATH PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION
fi

# may_be_logged_in: fails only if the user is certainly not logged in to a Pulumi backend. An
# unclear case, such as an encrypted credentials file, succeeds and is left to the Pulumi CLI. The
# function does not ask the CLI, which is slow to start and reports a missing login and an expired
# token in the same way.
may_be_logged_in() {
  [ -z "${PULUMI_ACCESS_TOKEN:-}" ] || return 0
  [ -s "$credentials/credentials.json" ] || return 1
  # After `pulumi logout`, an unencrypted credentials file still has the tokens of other backends,
  # but names no current backend.
  grep -q '"accessTokens"' "$credentials/credentials.json" 2>/dev/null || return 0
  grep -q '"current": *"[^"]' "$credentials/credentials.json"
}

# Percent-encode the checkout's path, or Pulumi would read a ? or # in a folder name as the start of
# a URL query or fragment. The result must equal CHECKOUT_URL in toolchain/fileBackend.ts.
checkout_url=file://$(printf '%s' "$root" | sed 's/%/%25/g; s/ /%20/g; s/#/%23/g; s/?/%3F/g; s/\\/%5C/g')/.dockernet/state

# use_checkout_backend: makes Pulumi use this checkout's file backend and passphrase.
use_checkout_backend() {
  PULUMI_BACKEND_URL=$checkout_url
  export PULUMI_BACKEND_URL
  # Use the checkout's passphrase only if the user has set none. An empty PULUMI_CONFIG_PASSPHRASE
  # counts as set.
  if [ -z "${PULUMI_CONFIG_PASSPHRASE+set}${PULUMI_CONFIG_PASSPHRASE_FILE:-}" ]; then
    PULUMI_CONFIG_PASSPHRASE_FILE=$own/passphrase
    export PULUMI_CONFIG_PASSPHRASE_FILE
  fi
}

# If the user is logged in to Pulumi, a stack's state may be in the user's backend or in this
# checkout's file backend. In that case, leave PULUMI_BACKEND_URL unset until
# lab/operate/state/chooseBackend.ts chooses the backend for the stack.
if [ "${PULUMI_BACKEND_URL:-}" = "$checkout_url" ]; then
  use_checkout_backend
elif [ -z "${PULUMI_BACKEND_URL:-}" ] && [ "${changes_login:-}" != true ] && ! may_be_logged_in; then
  if [ ! -f "$own/passphrase" ]; then
    echo "error: no Pulumi backend: log in to one (pulumi login), set PULUMI_BACKEND_URL, or run npm run setup for one" \
      "in this checkout" >&2
    exit 2
  fi
  use_checkout_backend
fi
