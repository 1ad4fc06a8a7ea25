# shellcheck source-path=components/host/guard
# A destroy leaves a node in its swarm while others use the swarm (swarm/cluster/users.sh). The
# swarm's ports must then stay closed, so the last claim stays too, without an owner. The next stack
# that declares the node takes that claim over.

KEPT_CLAIM=${STATE:?}/kept.claim

# Copies this step's claim, if this stack has given its node up and no other stack has a claim.
leave_claim_to_kept_node() {
  local own_claim all_claims data_folder giver
  [ "${KIND-}" = swarm ] || return 0
  own_claim=$(print_file_if_present "$CLAIM") || exit
  all_claims=$(print_claims) || exit
  [ -n "$own_claim" ] || return 0
  [ "$own_claim" = "$all_claims" ] || return 0
  is_gossiping || return 0 # An engine that listens on no port of a swarm needs no guard.
  data_folder=$(ask_engine info --format '{{.DockerRootDir}}') || exit
  giver=$(print_file_if_present "$data_folder/dockernet-swarm/kept") || exit
  [ "$giver" = "${OWNER:?}" ] || return 0
  sed '/^# Owner:/d' "$CLAIM" >"$KEPT_CLAIM"
  echo "$SUBJECT: stays with the swarm. To open the ports: rm $KEPT_CLAIM && sh $STATE/restore.sh" >&2
}
