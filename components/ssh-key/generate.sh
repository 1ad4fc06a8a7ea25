# shellcheck shell=sh
# Generates an ed25519 key pair and prints the private key, then the public key.
#
# Variable:
#   PULUMI_COMMAND_STDOUT  previous output of up; a key pair in that output is reused
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh

SUBJECT="SSH key"

check() { require_program ssh-keygen openssh-client; }

up() {
  if printf '%s\n' "${PULUMI_COMMAND_STDOUT:-}" | sed -n '/^-----BEGIN/,/^-----END/p; /^ssh-ed25519 /p' | grep .; then return; fi
  # Generate the key in $kept, this run's private temporary folder. No key is left on disk, because
  # verbs.sh removes the folder even after a failure or a timeout.
  ssh-keygen -q -t ed25519 -N '' -C '' -f "${kept:?}/key" </dev/null
  # Print the keys only after everything has succeeded, because Pulumi's error for a failed command
  # repeats the command's output.
  pair=$(cat "$kept/key" "$kept/key.pub")
  printf '%s\n' "$pair"
}

down() { :; }
