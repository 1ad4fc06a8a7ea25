# shellcheck shell=sh
# Closes the ports of a Docker cluster to the machines outside the cluster. `up` prints one line:
#   closed         the rules are in place
#   until-reboot   the rules are in place, but the host has no systemd to restore them
#   open REASON    the rules might cut traffic. The drift probe notices when the reason is gone
#   tried REASON   the trial has shown that the rules might cut a member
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
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/port-guard/rules.sh
. ./rules.sh
# shellcheck source=components/port-guard/unit.sh
. ./unit.sh
# shellcheck source=components/port-guard/members.sh
. ./members.sh
# shellcheck source=components/port-guard/doubts.sh
. ./doubts.sh
# shellcheck source=components/port-guard/trial.sh
. ./trial.sh

SUBJECT="guard of the cluster's ports"
CLAIM=$STATE/${NAME-}.claim

wanted_claim() {
  echo "# Owner: ${OWNER:?}"
  for port in ${PORTS:?}; do echo "port ${port%/*} ${port#*/}"; done
  echo "${ADMITTED:?}" | sed 's/^/admit /'
}

# has_rules PROGRAM: succeeds if the kernel has the rules that were last written.
has_rules() {
  [ -s "$STATE/$1" ] || return
  chain=$(listed_chain "$1" $CHAIN) || refuse "$1 cannot list the host's rules"
  [ "$chain" = "$(cat "$STATE/$1")" ]
}

# find_doubt: sets `doubt` to the reasons against the guard, and the variables of members.sh.
find_doubt() {
  doubt=$(host_doubts)
  [ -n "$doubt" ] || "survey_${KIND:?}"
  [ -n "$doubt" ] || doubt=$(other_software_doubts && member_doubts "${MEMBERS?} $members" && source_doubts)
}

# Software on a port that the guard closes already has no traffic to lose.
new_port_doubts() (
  PORTS=$(for port in $PORTS; do all_claims | grep -Fqx "port ${port%/*} ${port#*/}" || echo "$port"; done)
  [ -z "$PORTS" ] || other_software_doubts
)

first_line() { echo "$1" | head -n 1; }

refuse_if() {
  [ -z "$1" ] || refuse "$(first_line "$1"). To do without the guard, set guardPorts to false"
}

check() { as_root; }

up() {
  if has_program flock; then lock_claims; fi
  if [ -e "$CLAIM" ]; then existed; fi
  if has_rules iptables; then
    # The cluster works behind the guard, so a change must neither open the ports nor cut a member.
    doubt=$(host_doubts && new_port_doubts && member_doubts "$MEMBERS" && source_doubts)
    refuse_if "$doubt"
    close_ports
    return
  fi

  find_doubt
  if [ -n "$doubt" ]; then
    # Leaving a new member open does not get its packets past the guards of the other members.
    [ -n "${is_running-unknown}" ] || refuse_if "$(source_doubts)"
    leave_open "open $doubt"
    return
  fi
  if [ -n "$is_running" ] && is_gossiping; then
    doubt=$(trial_doubts "$(wanted_claim)" "$members") || refuse_if "iptables rejects the rules"
  fi
  if [ -n "$doubt" ]; then leave_open "tried $doubt"; else close_ports; fi
}

close_ports() {
  mkdir -p "$STATE"
  wanted_claim >"$STATE/next"
  mv "$STATE/next" "$CLAIM"
  apply_claims || refuse_if "iptables rejects the rules"
  if has_systemd; then
    add_unit
    echo closed
  else
    echo until-reboot
  fi
}

# leave_open RESULT: keeps the next boot from bringing back the rules of any claim. The drift probe
# of another claim's stack misses the unit, and that stack's up checks the host again.
leave_open() {
  rm -f "$CLAIM"
  other_claims=$(all_claims)
  if [ -n "$other_claims" ]; then remove_unit; else remove_guard; fi
  first_line "$1"
}

holds() {
  as_root
  case $PULUMI_COMMAND_STDOUT in
  "tried "*) return ;;
  "open "*)
    find_doubt
    [ -n "$doubt" ] || lost "the ports can now be closed"
    return
    ;;
  esac
  [ "$(cat "$CLAIM" 2>/dev/null)" = "$(wanted_claim)" ] || drifted "the file $CLAIM is missing or was changed"
  for program in $(firewall_programs); do
    has_rules "$program" || drifted "rules of the chain $CHAIN in $program are missing or were changed"
  done
  if has_systemd && ! has_unit; then drifted "the unit $UNIT is missing or disabled"; fi
}

remove_guard() {
  [ -d "$STATE" ] || return 0
  for program in $(firewall_programs); do remove_chain "$program" $CHAIN; done
  remove_unit
  rm -r "$STATE"
}

down() {
  as_root
  # An interrupted up may have left the trial's chain. A host without iptables has had no trial.
  if iptables --wait -S $TRIAL_CHAIN >/dev/null 2>&1; then remove_chain iptables $TRIAL_CHAIN; fi
  [ -d "$STATE" ] || return 0
  lock_claims
  rm -f "$CLAIM"
  other_claims=$(all_claims)
  if [ -n "$other_claims" ]; then
    # Only an up brings flushed rules back, after its checks.
    if has_rules iptables; then apply_claims; fi
    return
  fi
  remove_guard
  if is_gossiping; then echo "$SUBJECT: removed, and the engine still listens on these ports" >&2; fi
}

owned() {
  for claim in "$STATE"/*.claim; do
    [ ! -e "$claim" ] || print_owned_object "port guard" "$(basename "$claim" .claim)" "$(print_file_owner "$claim")"
  done
}
