# shellcheck source-path=components/host/key
# Generates an ed25519 key pair and prints the private key, then the public key.
#
# Variable:
#   PULUMI_COMMAND_STDOUT  previous output of up; a key pair in that output is reused
. ../library/prelude.sh

SUBJECT="SSH key"

check() { require_program ssh-keygen openssh-client; }

up() {
  local key_file pair
  pair=$(echo "${PULUMI_COMMAND_STDOUT:-}" | sed -n '/^-----BEGIN/,/^-----END/p; /^ssh-ed25519 /p')
  if [ -z "$pair" ]; then
    # No key is left on disk, because verbs.sh removes this folder even after a failure.
    key_file=${dockernet_scratch:?}/key
    ssh-keygen -q -t ed25519 -N '' -C '' -f "$key_file" </dev/null
    pair=$(cat "$key_file" "$key_file.pub")
  fi
  # Print the keys only after everything has succeeded, because Pulumi's error for a failed command
  # repeats the command's output.
  echo "$pair"
}

down() { :; }
