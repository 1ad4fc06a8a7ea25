# shellcheck source-path=components/overlay/network
# Inspects, creates and removes the Docker network NAME on this host's engine.
#
# Variables:
#   NAME    name of the network
#   LABELS  the network's expected labels, one per line
. ../../host/library/engineObjects.sh
. ./mtu.sh

# inspect_network FORMAT: prints the output of `docker network inspect --format FORMAT`, or nothing
# if the engine says "not found". Refuses after any other failure.
inspect_network() { inspect_object network "${NAME:?}" "$1"; }

print_network_id() { inspect_network '{{.Id}}'; }

# Succeeds if the network exists and has exactly the labels LABELS. Exits if the engine cannot tell.
has_our_labels() {
  local actual_labels expected_labels
  # shellcheck disable=SC2016 # a template of Go, not of the shell
  local format='{{range $key, $value := .Labels}}{{$key}}={{$value}}{{"\n"}}{{end}}'
  actual_labels=$(inspect_network "$format") || exit
  actual_labels=$(echo "$actual_labels" | sort) || exit
  expected_labels=$(echo "${LABELS:?}" | sort) || exit
  [ -n "$actual_labels" ] && [ "$actual_labels" = "$expected_labels" ]
}

# create_overlay_network OPTION...: creates the network with the options, the MTU between the hosts
# and LABELS. Prints the network's id.
create_overlay_network() {
  local mtu_option label_options
  mtu_option=$(print_mtu_option) || exit
  label_options=$(echo "$LABELS" | sed 's/^/--label /') || exit
  # shellcheck disable=SC2086 # labels contain no spaces
  timeout 60 docker network create --driver overlay "$@" $mtu_option $label_options "$NAME" \
    </dev/null
}

remove_network() { timeout 60 docker network rm "$NAME" </dev/null; }
