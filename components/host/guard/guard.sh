# shellcheck source-path=components/host/guard
# Closes the ports of a Docker cluster to the machines outside the cluster. `up` prints one line:
#   closed         the rules are in place
#   until-reboot   the rules are in place, but the host has no systemd to restore them
#   open REASON    the rules might cut traffic. The drift probe notices when the reason is gone
#   tried REASON   the trial has shown that the rules might cut a member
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
#   ADMITTED   a line `SUBNET ADDRESS` for each subnet that may send to one of ADDRESSES
#   RESTORE    the text of restore.sh (unit.sh)
. ../library/prelude.sh
. ../library/owned.sh
. ./rules.sh
. ./unit.sh
. ./members.sh
. ./doubts.sh
. ./trial.sh

SUBJECT="guard of the cluster's ports"
CLAIM=$STATE/${NAME-}.claim

check() { as_root; }

up() {
  if has_program flock; then lock_claims; fi # A missing flock is a doubt.
  if [ -e "$CLAIM" ]; then existed; fi
  if has_rules iptables; then
    check_change_is_safe
    close_ports
  else
    close_ports_unless_in_doubt
  fi
}

holds() {
  as_root
  case $PULUMI_COMMAND_STDOUT in
  "tried "*) ;; # Only another trial could tell more, and a probe must not write rules.
  "open "*) probe_open_ports ;;
  *) probe_closed_ports ;;
  esac
}

down() {
  local other_claims
  as_root
  remove_leftover_trial
  [ -d "$STATE" ] || return 0
  lock_claims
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

# The cluster works behind the guard, so a change must neither open the ports nor cut a member.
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
  [ -z "$doubts" ] || refuse_guard "${doubts%%"$NEWLINE"*}"
}

# refuse_guard REASON
refuse_guard() { refuse "$1. To do without the guard, set guardPorts to false"; }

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
  apply_claims || refuse_guard "iptables rejects the rules"
  if has_systemd; then
    install_restore_unit
    echo closed
  else
    echo until-reboot
  fi
}

print_wanted_claim() {
  local port
  echo "# Owner: ${OWNER:?}"
  for port in ${PORTS:?}; do
    echo "port ${port%/*} ${port#*/}"
  done
  echo "${ADMITTED:?}" | sed 's/^/admit /'
}

# For a host without the guard's rules, whose engine may already be in a running cluster.
close_ports_unless_in_doubt() {
  local claim trial_doubts=
  read_guard_doubts # Sets guard_doubts, is_in_cluster and member_addresses.
  if [ -n "$guard_doubts" ]; then
    # Leaving a new member open does not get its packets past the guards of the other members.
    if [ "$is_in_cluster" = no ]; then check_no_doubts list_source_doubts; fi
    leave_ports_open "open $guard_doubts"
    return
  fi
  if [ "$is_in_cluster" = yes ] && is_gossiping; then
    claim=$(print_wanted_claim) || exit
    trial_doubts=$(run_trial "$claim" "$member_addresses") ||
      refuse_guard "iptables rejects the rules"
  fi
  if [ -n "$trial_doubts" ]; then
    leave_ports_open "tried $trial_doubts"
  else
    close_ports
  fi
}

# Sets guard_doubts to the reasons against the guard, one per line. Also sets the variables of
# read_cluster (members.sh), but is_in_cluster is `unknown` if the host itself is in doubt.
read_guard_doubts() {
  is_in_cluster=unknown
  guard_doubts=$(list_host_doubts) || exit
  [ -z "$guard_doubts" ] || return 0
  read_cluster
  guard_doubts=$cluster_doubt
  [ -z "$guard_doubts" ] || return 0
  guard_doubts=$(list_traffic_doubts "${MEMBERS?} $member_addresses") || exit
}

# list_traffic_doubts MEMBER_ADDRESSES
list_traffic_doubts() {
  list_other_software_doubts "${PORTS:?}" || return
  list_member_doubts "$1" || return
  list_source_doubts
}

# leave_ports_open RESULT: prints the first line of RESULT, and keeps the next boot from bringing
# back the rules of any claim. The drift probe of another claim's stack misses the unit, and that
# stack's up checks the host again.
leave_ports_open() {
  local other_claims
  rm -f "$CLAIM"
  other_claims=$(print_claims) || exit
  if [ -n "$other_claims" ]; then
    remove_restore_unit
  else
    remove_guard
  fi
  echo "${1%%"$NEWLINE"*}"
}

probe_open_ports() {
  read_guard_doubts
  [ -n "$guard_doubts" ] || lost "the ports can now be closed"
}

probe_closed_ports() {
  local saved_claim wanted_claim program
  saved_claim=$(print_file_if_present "$CLAIM") || exit
  wanted_claim=$(print_wanted_claim) || exit
  [ "$saved_claim" = "$wanted_claim" ] || drifted "the file $CLAIM is missing or was changed"
  for program in $FIREWALL_PROGRAMS; do
    has_rules "$program" ||
      drifted "rules of the chain $CHAIN in $program are missing or were changed"
  done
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
  remove_restore_unit
  rm -r "$STATE"
}

# The guard is gone by now, so the subshell keeps a failure of ss from failing the removal.
warn_if_engine_listens() {
  if (is_gossiping); then
    echo "$SUBJECT: removed, and the engine still listens on these ports" >&2
  fi
}
