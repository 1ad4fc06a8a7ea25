# shellcheck source-path=components/host/guard
# Decides whether this stack's claim may stop admitting some senders. A sender may be a member that
# the program does not declare, such as a node that a person has joined. guard.sh describes the
# variables, and includes the files whose functions this file calls.

# Sets former_lines to the lines of ADMITTED in this stack's claims, and narrowing_doubt to a reason
# to go on admitting their senders. If there is such a reason, adds those lines to ADMITTED.
keep_senders_if_in_doubt() {
  local dropped_lines
  narrowing_doubt=
  former_lines=$(list_former_lines) || exit
  dropped_lines=$(list_dropped_lines "$former_lines") || exit
  [ -n "$dropped_lines" ] || return 0
  narrowing_doubt=$(list_narrowing_doubts) || exit
  if [ -n "$narrowing_doubt" ]; then ADMITTED=$ADMITTED$NEWLINE$dropped_lines; fi
}

# The claim of a renamed stack has the former owner, and the claim of a kept node has no owner.
list_former_lines() {
  local claim_file owner
  for claim_file in "$STATE"/*.claim; do
    [ -e "$claim_file" ] || continue
    owner=$(print_file_owner "$claim_file") || return
    has_word "${OWNER:?} -" "$owner" || [ "$claim_file" = "$CLAIM" ] || continue
    sed -n 's/^admit //p' "$claim_file" || return
  done
}

# list_dropped_lines LINES: prints the lines that ADMITTED lacks, apart from those of the LEAVERS.
list_dropped_lines() {
  local kept_lines source destination
  kept_lines=$(list_lines_with_leavers) || return
  while read -r source destination; do
    has_word "${ADDRESSES:?}" "$destination" || continue
    has_line "$kept_lines" "$source $destination" && continue
    kept_lines="$kept_lines$NEWLINE$source $destination"
    echo "$source $destination"
  done <<EOT
$1
EOT
}

# The former claim admits the LEAVERS until the end of the update, by when they have left.
list_lines_with_leavers() {
  local leaver address
  echo "${ADMITTED:?}"
  for leaver in ${LEAVERS-}; do
    for address in ${ADDRESSES:?}; do echo "$leaver/32 $address"; done
  done
}

# Changes ADMITTED, so call this function in a subshell.
# shellcheck disable=SC2154 # set by read_cluster
list_narrowing_doubts() {
  local doubts
  doubts=$(list_host_doubts) || return
  if [ -z "$doubts" ]; then
    read_cluster
    doubts=${cluster_doubt:-$silence_doubt}
  fi
  ADMITTED=$(list_lines_with_leavers) || return
  [ -n "$doubts" ] || doubts=$(list_member_doubts "${MEMBERS?} $member_addresses") || return
  [ -n "$doubts" ] || doubts=$(list_source_doubts) || return
  [ -n "$doubts" ] || doubts=$(list_trial_doubts) || return
  printf %s "$doubts"
}

# Prints the addresses of the live members, and of this host, that the claim would shut out. Only
# reads, but changes ADMITTED.
list_shut_out_addresses() {
  local other_members own_sources address
  read_cluster
  ADMITTED=$(list_lines_with_leavers) || return
  other_members=$(list_other_hosts "$member_addresses") || return
  own_sources=$(list_own_sources "$other_members") || return
  for address in $other_members $own_sources; do
    is_admitted "$address" || echo "$address"
  done
}

# list_own_sources MEMBERS: prints the addresses from which this host sends to the members.
list_own_sources() {
  local member
  for member in $1; do
    print_route_field "$member" src || return
  done
}
