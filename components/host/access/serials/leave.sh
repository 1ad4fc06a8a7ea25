# shellcheck source-path=components/host/access/serials
# The step NAME-token, which leaves a token on a VM. `confirm` runs when only the step's login or
# text changes, and must not turn a new machine into the recorded machine.
#
# Variables:
#   dockernet_token         the token of this machine
#   dockernet_former_token  the token of the predecessor, which a VM from a snapshot has; may be empty
. ../../machines/token.sh
set -eu

leave() {
  umask 022
  mkdir -p "$dockernet_tokens"
  : >"$dockernet_tokens/${dockernet_token:?}"
  [ -z "${dockernet_former_token?}" ] || rm -f "$dockernet_tokens/$dockernet_former_token"
  # A token that a power cut loses would make the machine count as new.
  sync
}

confirm() {
  token_state=$(dockernet_find_token "${dockernet_token:?}")
  if [ "$token_state" != present ]; then
    echo "the token of the recorded VM is $token_state in $dockernet_tokens; run pulumi up again" >&2
    exit 1
  fi
}

"${1:?}"
echo "$dockernet_token"
