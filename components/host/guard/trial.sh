# Tries the guard on a running cluster, with rules that count packets instead of dropping them.
# Routes show only how packets leave, and a member's packets may arrive in another way.

TRIAL_CHAIN=dockernet-trial
# A node reports to its manager every 5 s. An engine also gossips with one member each second.
TRIAL_SEC=6

# run_trial CLAIM MEMBER_ADDRESSES: prints why the claim's rules would cut a member, or nothing.
run_trial() {
  local claim="$1" members="$2"
  local other_members member_count rules counted_rules
  other_members=$(list_other_hosts "$members") || return
  member_count=$(echo "$other_members" | wc -l) || return
  rules=$(print_trial_rules "$claim" "$other_members") || return
  write_chain iptables $TRIAL_CHAIN "$rules" || return
  sleep $((TRIAL_SEC + member_count)) || return
  counted_rules=$(iptables --wait -v -S $TRIAL_CHAIN) || return
  remove_chain iptables $TRIAL_CHAIN || return
  echo "$counted_rules" | judge_trial "${members:+known}"
}

# print_trial_rules CLAIM OTHER_MEMBERS
print_trial_rules() {
  local claim="$1" other_members="$2"
  local member
  # A rule without a target only counts. These rules show which members were heard.
  for member in $other_members; do
    echo "-s $member -p udp --dport 7946"
  done
  print_admitting_rules iptables "$claim" || return
  # The guard would drop every packet that reaches the remaining rules.
  for member in $other_members; do
    print_port_rules "$claim" "-s $member -j RETURN" || return
  done
  print_port_rules "$claim" "-j RETURN"
}

# judge_trial [known]: reads the rules with their counters, and prints the doubts. A packet from an
# unknown address is a stranger's only if the members are known, and each member was heard at its
# own address.
judge_trial() {
  awk -v are_members_known="$1" '
    function option(name, at) {
      for (at = 1; at < NF; at++) if ($at == name) return $(at + 1)
      return ""
    }
    /--dport/ {
      member = option("-s")
      sub("/32", "", member)
      packets = option("-c") + 0
      if (option("-j") == "") silent_members += !packets
      else if (member == "") unknown_packets += packets
      else if (packets)
        print "packets of the member " member " arrive at another address or interface; correct the routes of that member"
    }
    END {
      if (unknown_packets && (silent_members || !are_members_known))
        print "packets arrive from an unknown address, which may belong to a member; start all members, and list their other addresses in peers"
    }'
}

# An interrupted up may have left the trial's chain. A host on which iptables is missing or does not
# work has had no trial, and its guard must still be removable.
remove_leftover_trial() {
  if iptables --wait -S $TRIAL_CHAIN >/dev/null 2>&1; then
    remove_chain iptables $TRIAL_CHAIN
  fi
}
