# shellcheck source-path=components/image/copy
# Sends an image from the local engine to a remote host's engine, and prints the image's id on the
# remote engine. The two ids may differ: a containerd image store uses the digest of the image's
# manifest as the id, and other stores use the digest of the image's configuration.
#
# Variables:
#   IMAGE        the image's id on the local engine
#   NAME         the name of the remote host
#   DESTINATION  the user@address that ssh logs in to
#   SSH_PORT     the remote host's SSH port
#   SSH_OPTIONS  further arguments for ssh, one per line
#   SUDO         the prefix of remote commands; may be empty
#   MACHINE      the serial of the host's VM, or empty; a new machine reruns this script
. ../../host/library/prelude.sh
. ../../host/library/engineInUse.sh

SUBJECT="image for ${NAME:?}"

check() { has_program docker || refuse "the docker command is missing on this host"; }

up() {
  : "${MACHINE-}" "${IMAGE:?}"
  check_silent_login
  print_id_of_earlier_copy || send_image
}

holds() {
  local image_id error
  image_id=$(echo "$PULUMI_COMMAND_STDOUT" | grep -Ex 'sha256:[0-9a-f]{64}') || exit
  if error=$(print_remote_id "$image_id" 2>&1); then return; fi
  case $error in
  *"No such image"*) drifted "$(printf '%.19s' "$image_id") is missing there" ;;
  *) refuse "its engine does not answer: $(echo "$error" | tail -n 1)" ;;
  esac
}

down() { :; }

# Refuses if the remote login shell prints any text. The text would precede the engine's responses,
# and a Docker client could not parse them. A failed login is reported later, by send_image.
check_silent_login() {
  local noise
  noise=$(run_over_ssh true </dev/null 2>/dev/null | head -n 1 | cut -c 1-60)
  [ -z "$noise" ] ||
    refuse "the login shell of $DESTINATION prints text ($noise) that Docker mistakes for the engine's answer; let it print in interactive shells only"
}

# Prints the image's id on the remote engine, and fails if the image is not found there. Any failure
# may count as "not found", because sending an image again changes nothing.
print_id_of_earlier_copy() {
  local digests digest
  if print_remote_id "$IMAGE" 2>/dev/null; then return; fi
  digests=$(list_configuration_digests) || return
  for digest in $digests; do
    if print_remote_id "sha256:$digest" 2>/dev/null; then return; fi
  done
  return 1
}

# Prints the digest of the image's configuration for each platform.
list_configuration_digests() {
  docker save "$IMAGE" | tar -xOf - manifest.json |
    grep -o '"Config":"[^"]*"' | grep -o '[0-9a-f]\{64\}'
}

# Prints the image's id on the remote engine.
send_image() {
  local load_output loaded_image
  load_output=$(docker save "$IMAGE" | run_on_remote_engine "docker load") || exit
  loaded_image=$(echo "$load_output" | sed -n 's/^Loaded image\( ID\)\{0,1\}: //p' | tail -n 1)
  print_remote_id "$loaded_image" 2>/dev/null ||
    refuse "its engine did not load $IMAGE: $load_output"
}

# print_remote_id IMAGE: fails if the remote engine does not have the image.
print_remote_id() { run_on_remote_engine "docker image inspect --format {{.Id}} $1" </dev/null; }

# run_on_remote_engine COMMAND: runs a docker command on the remote host, with sudo if the host
# needs sudo. The remote engine is not restarted while the command runs.
run_on_remote_engine() {
  run_over_ssh "${SUDO-} sh -c 'PATH=\$PATH:$dockernet_system_path; unset DOCKER_API_VERSION; $ENGINE_IN_USE; $1'"
}

# run_over_ssh COMMAND
run_over_ssh() {
  local remote_command="$1" option
  set --
  while read -r option; do set -- "$@" "$option"; done <<EOT
${SSH_OPTIONS:?}
EOT
  ssh "$@" -p "${SSH_PORT:?}" "${DESTINATION:?}" "$remote_command"
}
