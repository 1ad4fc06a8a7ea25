# shellcheck shell=sh
# Sends an image of this host's engine to another host's engine, and prints its id there: in a
# containerd image store the id is the digest of the manifest, else the digest of the configuration.
# Variables: IMAGE, its id here; NAME of the host; DESTINATION, SSH_PORT and SSH_OPTIONS (one per
# line) of ssh; SUDO, the prefix of a command there, may be empty; MACHINE, the id of a host that
# Pulumi creates, whose replacement runs this script again.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineInUse.sh
. ../host-script/engineInUse.sh

SUBJECT="image for ${NAME:?}"

check() { command -v docker >/dev/null || refuse "the docker command is missing on this host"; }

# login COMMAND: runs it on the other host.
login() {
  remote=$1
  set --
  while read -r option; do set -- "$@" "$option"; done <<EOT
${SSH_OPTIONS:?}
EOT
  ssh "$@" -p "${SSH_PORT:?}" "${DESTINATION:?}" "$remote"
}

# there COMMAND: the same for a command that uses its engine.
there() { login "${SUDO-} sh -c 'PATH=\$PATH:$SYSTEM_PATH; $ENGINE_IN_USE; $1'"; }

# id_there IMAGE
id_there() { there "docker image inspect --format {{.Id}} $1" </dev/null; }

# Output of the login shell there would precede its engine's answers, and a Docker client could not
# read them.
quiet() {
  noise=$(login true </dev/null 2>/dev/null | head -n 1 | cut -c 1-60)
  [ -z "$noise" ] || refuse "the login shell of $DESTINATION prints text ($noise) that Docker mistakes for the engine's answer; let it print in interactive shells only"
}

# Prints the digests of the image's configurations, one for each platform.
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
