# shellcheck shell=sh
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineInUse.sh
. ../host-script/engineInUse.sh

SUBJECT="image for ${NAME:?}"

check() { command -v docker >/dev/null || refuse "the docker command is missing on this host"; }

# login COMMAND: runs the command on the remote host over SSH.
login() {
  remote=$1
  set --
  while read -r option; do set -- "$@" "$option"; done <<EOT
${SSH_OPTIONS:?}
EOT
  ssh "$@" -p "${SSH_PORT:?}" "${DESTINATION:?}" "$remote"
}

# there COMMAND: runs a docker command on the remote host, with sudo if the host needs sudo.
there() { login "${SUDO-} sh -c 'PATH=\$PATH:$dockernet_system_path; $ENGINE_IN_USE; $1'"; }

# id_there IMAGE: prints the image's id on the remote engine; fails if the image is missing.
id_there() { there "docker image inspect --format {{.Id}} $1" </dev/null; }

# quiet: fails if the remote login shell prints any text. The text would precede the engine's
# responses, and a Docker client could not parse them.
quiet() {
  noise=$(login true </dev/null 2>/dev/null | head -n 1 | cut -c 1-60)
  [ -z "$noise" ] || refuse "the login shell of $DESTINATION prints text ($noise) that Docker mistakes for the engine's answer; let it print in interactive shells only"
}

# configurations: prints the digest of the image's configuration for each platform.
configurations() {
  docker save "${IMAGE:?}" | tar -xOf - manifest.json | grep -o '"Config":"[^"]*"' | grep -o '[0-9a-f]\{64\}'
}

up() {
  : "${MACHINE-}"
  quiet
  if id_there "${IMAGE:?}" 2>/dev/null; then return; fi
  for digest in $(configurations); do
    if id_there "sha256:$digest" 2>/dev/null; then return; fi
  done
  loaded=$(docker save "$IMAGE" | there "docker load")
  image=$(printf '%s\n' "$loaded" | sed -n 's/^Loaded image\( ID\)\{0,1\}: //p' | tail -n 1)
  id_there "$image" 2>/dev/null || refuse "its engine did not load $IMAGE: $loaded"
}

holds() {
  id=$(echo "$PULUMI_COMMAND_STDOUT" | grep -Ex 'sha256:[0-9a-f]{64}')
  said=$(id_there "$id" 2>&1) && return
  case $said in *"No such image"*) drifted "$(echo "$id" | cut -c 1-19) is missing there" ;; esac
  refuse "its engine does not answer: $(echo "$said" | tail -n 1)"
}

down() { :; }
