# Functions that wait until a practice node is ready. A node is ready when its sshd presents the
# expected host key and accepts the user's key, and its engine responds.
#
# The including script must define:
#   NODE        the node's name in messages
#   ended       a function that succeeds if the node has stopped and will never be ready
#   last_lines  a function that prints the end of the node's console
#
# Variables:
#   ADDRESS   the node's IP address
#   HOST_KEY  the public host key of the node's sshd
#   KEY_FILE  the file of the user's private SSH key

# key_option: prints the IdentityFile option for ssh. The path is escaped and quoted because ssh
# expands % in a key's path (TOKENS in ssh_config(5)) and splits options into words.
key_option() { printf 'IdentityFile="%s"' "$(printf '%s' "${KEY_FILE:?}" | sed 's/%/%%/g; s/["\\]/\\&/g')"; }

# ConnectTimeout applies only until the server sends its SSH banner. If the host vanishes later in
# the login, ssh would keep waiting, so the whole attempt needs a separate time limit.
LOGINS=4 # time for a whole attempt, in time limits of a connection

# engine_version LOGIN WHOLE: logs in to the node and prints `<engine VERSION>`, or the error. LOGIN
# is the time limit for connecting, and WHOLE is the time limit for the whole attempt, both in
# seconds. ssh runs in the foreground, so that a signal to the script also ends ssh.
engine_version() {
  timeout --foreground "$2" \
    ssh -n -F /dev/null -o "$(key_option)" -o BatchMode=yes -o IdentitiesOnly=yes -o ConnectTimeout="$1" -o LogLevel=ERROR \
    -o StrictHostKeyChecking=yes -o UserKnownHostsFile=/dev/null -o GlobalKnownHostsFile=/dev/null \
    -o "KnownHostsCommand=/usr/bin/env echo %H ${HOST_KEY:?}" "root@${ADDRESS:?}" \
    docker version --format "'<engine {{.Server.Version}}>'" 2>&1 || {
    code=$?
    [ "$code" -ne 124 ] || echo "SSH and the engine did not answer within $2 s"
    return "$code"
  }
}

fail() {
  {
    echo "node ${NODE:?} $1; its last lines:"
    last_lines 2>&1
  } | tr -d '\r' >&2
  exit 1
}

# await_engine WITHIN LOGIN: waits until the node is ready, then prints the engine's version. WITHIN
# limits the whole wait and LOGIN limits each SSH connection attempt, both in seconds.
await_engine() {
  deadline=$(($(date +%s) + $1))
  left=$1
  until
    whole=$(($2 * LOGINS))
    said=$(engine_version "$2" "$((whole < left ? whole : left))") &&
      version=$(echo "$said" | sed -n 's/.*<engine \([^<>]*\)>.*/\1/p' | grep .)
  do
    if ended; then fail "ended while it was starting"; fi
    left=$((deadline - $(date +%s)))
    [ "$left" -gt 0 ] || fail "was not ready within $1 s ($(echo "$said" | tail -n 1))"
    sleep 0.5
  done
  echo "$version"
}
