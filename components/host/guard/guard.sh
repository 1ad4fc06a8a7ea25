# shellcheck source-path=components/host/guard
# Closes the ports of a Docker cluster to the machines outside the cluster. `up` prints one line:
#   closed         the rules are in place
#   until-reboot   the rules are in place, but the host has no systemd to restore them
#   open ATTEMPT REASON
#                  the rules might cut traffic, so the ports are as open as they were
#
# A claim is the file in which this step records its ports and admitted senders. The claims of all
# stacks make up one iptables chain (rules.sh). A doubt is a reason why the chain may cut traffic.
#
# Verb, in addition to the verbs of verbs.sh:
#   owned      prints the claims on this host (owned.sh); needs no variables
#
# Variables:
#   NAME       the name of this step's claim (rules.sh); the only variable that down needs
#   OWNER      project/stack
#   KIND       swarm or store (members.sh)
#   PORTS      the ports to close, such as udp/4789
#   ADDRESSES  this host's address in the cluster, and in a swarm also its data address
#   MEMBERS    the declared addresses of the cluster
#   NODES      the addresses of the declared nodes of a swarm, for the next update to read
#   LEAVERS    the addresses of the hosts that the program has stopped declaring
#   ATTEMPT    a number that rises after each result `open`, so that the next update tries again
#   ADMITTED   a line `SUBNET ADDRESS` for each subnet that may send to one of ADDRESSES
#   RESTORE    the text of restore.sh (unit.sh)
. ../library/ownEngine.sh
. ../library/prelude.sh
. ../library/owned.sh
. ./rules.sh
. ./unit.sh
. ./members.sh
. ./doubts.sh
. ./trial.sh
. ./narrowing.sh
. ./kept.sh

SUBJECT="guard of the cluster's ports"
CLAIM=$STATE/${NAME-}.claim

check() { as_root; }

up() {
  local additions
  if has_program flock; then lock_claims; fi # A missing flock is a doubt.
  if [ -e "$CLAIM" ]; then existed; fi
  keep_senders_if_in_doubt # Sets former_lines and narrowing_doubt, and may add to ADMITTED.
  if has_rules iptables; then
    additions=$(list_additions) || exit
    if [ -n "$additions" ]; then check_change_is_safe; fi
    close_ports
  else
    close_ports_unless_in_doubt
  fi
}

holds() {
  as_root
  case $PULUMI_COMMAND_STDOUT in
  "open "*) ;; # The next update tries again in any case.
  *) probe_closed_ports ;;
  esac
}

down() {
  local other_claims
  as_root
  remove_leftover_trial
  [ -d "$STATE" ] || return 0
  lock_claims
  leave_claim_to_kept_node
  rm -f "$CLAIM"
  other_claims=$(print_claims) || exit
  if [ -z "$other_claims" ]; then
    remove_guard
    warn_if_engine_listens
  elif has_rules iptables; then # Only an up brings flushed rules back, after its checks.
    apply_claims
  fi
}

owned() {
  local claim_file file_name owner
  for claim_file in "$STATE"/*.claim; do
    [ -e "$claim_file" ] || continue
    file_name=${claim_file##*/}
    owner=$(print_file_owner "$claim_file") || exit
    print_owned_object "port guard" "${file_name%.claim}" "$owner"
  done
}

# has_rules PROGRAM: succeeds if the kernel has the rules that were last written. Exits the script
# if the rules cannot be read.
has_rules() {
  local current_rules saved_rules
  [ -s "$STATE/$1" ] || return 1
  current_rules=$(print_chain "$1" $CHAIN) || refuse "$1 cannot list the host's rules"
  saved_rules=$(cat "$STATE/$1") || exit
  [ "$current_rules" = "$saved_rules" ]
}

# Prints the ports that no claim closes yet, and the members that this stack has not admitted yet.
list_additions() {
  local member
  list_unclaimed_ports || return
  for member in ${MEMBERS?}; do
    is_admitted "$member" "$former_lines" || echo "$member"
  done
}

# The cluster works behind the guard, so an addition must neither open the ports nor cut a member.
check_change_is_safe() {
  local new_ports
  check_no_doubts list_host_doubts
  # Software on a port that the guard closes already has no traffic to lose.
  new_ports=$(list_unclaimed_ports) || exit
  if [ -n "$new_ports" ]; then check_no_doubts list_other_software_doubts "$new_ports"; fi
  check_no_doubts list_member_doubts "${MEMBERS?}"
  check_no_doubts list_source_doubts
}

# check_no_doubts COMMAND...: refuses with the first doubt that the command prints.
check_no_doubts() {
  local doubts
  doubts=$("$@") || exit
  [ -z "$doubts" ] || refuse_guard "$doubts"
}

# refuse_guard REASONS: refuses with the first line.
refuse_guard() { refuse "${1%%"$NEWLINE"*}. To do without the guard, set guardPorts to false"; }

# Prints those of PORTS that no claim closes yet.
list_unclaimed_ports() {
  local claims port
  claims=$(print_claims) || return
  for port in ${PORTS:?}; do
    has_line "$claims" "port ${port%/*} ${port#*/}" || echo "$port"
  done
}

close_ports() {
  mkdir -p "$STATE"
  print_wanted_claim >"$STATE/next"
  mv "$STATE/next" "$CLAIM"
  rm -f "$KEPT_CLAIM"
  apply_claims || refuse_guard "iptables rejects the rules"
  if has_systemd; then install_restore_unit; fi
  if [ -n "$narrowing_doubt" ]; then
    print_open_result "$narrowing_doubt"
  elif has_systemd; then
    echo closed
  else
    echo until-reboot
  fi
}

# print_open_result DOUBTS
print_open_result() { echo "open ${ATTEMPT:?} ${1%%"$NEWLINE"*}"; }

print_wanted_claim() {
  local port member
  echo "# Owner: ${OWNER:?}"
  for port in ${PORTS:?}; do
    echo "port ${port%/*} ${port#*/}"
  done
  for member in ${MEMBERS?}; do
    echo "member $member"
  done
  echo "${ADMITTED:?}" | sed 's/^/admit /'
}

# For a host without the guard's rules, whose engine may already be in a running cluster.
close_ports_unless_in_doubt() {
  local doubts
  doubts=$(list_host_doubts) || exit
  if [ -z "$doubts" ]; then
    read_cluster # Sets is_in_cluster, member_addresses and cluster_doubt.
    doubts=$cluster_doubt
  fi
  if [ -z "$doubts" ]; then
    doubts=$(list_traffic_doubts "${MEMBERS?} $member_addresses") || exit
    # A host outside the cluster has no traffic to lose, and must not join with open ports.
    if [ -n "$doubts" ] && [ "$is_in_cluster" = no ]; then refuse_guard "$doubts"; fi
  fi
  [ -n "$doubts" ] || doubts=$(list_trial_doubts) || exit
  if [ -n "$doubts" ]; then
    leave_ports_open "$doubts"
  else
    close_ports
  fi
}

# Prints what a trial of the wanted claim has shown. Needs the variables of read_cluster.
list_trial_doubts() {
  local claim
  [ "$is_in_cluster" = yes ] || return 0
  is_gossiping || return 0
  claim=$(print_wanted_claim) || return
  run_trial "$claim" "$member_addresses" || refuse_guard "iptables rejects the rules"
}

# list_traffic_doubts MEMBER_ADDRESSES
list_traffic_doubts() {
  list_other_software_doubts "${PORTS:?}" || return
  list_member_doubts "$1" || return
  list_source_doubts
}

# leave_ports_open DOUBTS: prints the result, and keeps the next boot from bringing back the rules
# of any claim. The drift probe of another claim's stack misses the unit, and that stack's up checks
# the host again.
leave_ports_open() {
  local other_claims
  rm -f "$CLAIM" "$KEPT_CLAIM"
  other_claims=$(print_claims) || exit
  if [ -n "$other_claims" ]; then
    remove_restore_unit
  else
    remove_guard
  fi
  print_open_result "$1"
}

probe_closed_ports() {
  local saved_claim wanted_claim program saved_rules current_rules
  saved_claim=$(print_file_if_present "$CLAIM") || exit
  wanted_claim=$(print_wanted_claim) || exit
  [ "$saved_claim" = "$wanted_claim" ] || drifted "the file $CLAIM is missing or was changed"
  for program in $FIREWALL_PROGRAMS; do
    has_rules "$program" ||
      drifted "rules of the chain $CHAIN in $program are missing or were changed"
  done
  saved_rules=$(print_file_if_present "$STATE/containers") || exit
  current_rules=$(for_containers print_chain iptables $CHAIN) || exit
  [ "$current_rules" = "$saved_rules" ] ||
    drifted "rules of the chain $CHAIN in the table mangle are missing or were changed"
  if has_systemd && ! has_restore_unit; then
    drifted "the unit $UNIT is missing or disabled"
  fi
}

remove_guard() {
  local program
  [ -d "$STATE" ] || return 0
  for program in $FIREWALL_PROGRAMS; do
    remove_chain "$program" $CHAIN
  done
  for_containers remove_chain iptables $CHAIN
  remove_restore_unit
  rm -r "$STATE"
}

# The guard is gone by now, so the subshell keeps a failure of ss from failing the removal.
warn_if_engine_listens() {
  if (is_gossiping); then
    echo "$SUBJECT: removed, and the engine still listens on these ports" >&2
  fi
}
