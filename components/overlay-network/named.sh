# shellcheck shell=sh
# Functions that inspect the Docker network NAME on this host's engine.
#
# Variables:
#   NAME    name of the network
#   LABELS  the network's expected labels, one per line
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

engine() { timeout 60 docker "$@" </dev/null; }
# network FORMAT: succeeds if the network exists, and sets `found` to the output of
# `docker network inspect --format FORMAT`.
network() { engine_has network "${NAME:?}" "$1"; }

# shellcheck disable=SC2016 # a template of Go, not of the shell
has_labels() {
  network '{{range $key, $value := .Labels}}{{$key}}={{$value}}{{"\n"}}{{end}}' &&
    [ "$(echo "$found" | grep . | sort)" = "$(echo "${LABELS:?}" | sort)" ]
}

# Prints the --label options for `docker network create`. No quoting is needed, because labels
# contain no spaces.
label_options() { echo "$LABELS" | sed 's/^/--label /'; }
