# shellcheck shell=sh
# Tries the guard on a running cluster, with rules that count packets instead of dropping them.
# Routes show only how packets leave, and a member's packets may arrive in another way.

TRIAL_CHAIN=dockernet-trial
# A node reports to its manager every 5 s. An engine also gossips with one member each second.
TRIAL_SEC=6

# trial_doubts CLAIMS MEMBERS: prints why the guard would cut a member, or nothing.
trial_doubts() {
  others=$(others_among "$2")
  write_chain iptables $TRIAL_CHAIN "$(trial_rules "$1" "$others")" || return
  sleep $((TRIAL_SEC + $(echo "$others" | wc -l)))
  counted=$(iptables --wait -v -S $TRIAL_CHAIN) || return
  remove_chain iptables $TRIAL_CHAIN || return
  echo "$counted" | judge_trial "${2:+known}"
}

trial_rules() {
  for member in $2; do echo "-s $member -p udp --dport 7946"; done
  admitting_rules iptables "$1"
  for member in $2; do port_rules "$1" "-s $member -j RETURN"; done
  port_rules "$1" "-j RETURN"
}

# judge_trial [known]: reads the rules with their counters. A packet from an unknown address is a
# stranger's only if the members are known, and each member was heard at its own address.
judge_trial() {
  awk -v are_members_known="$1" '
    function option(name, at) { for (at = 1; at < NF; at++) if ($at == name) return $(at + 1); return "" }
    /--dport/ {
      member = option("-s"); sub("/32", "", member)
      packets = option("-c") + 0
      if (option("-j") == "") unheard += !packets
      else if (member == "") unknown += packets
      else if (packets) print "packets of the member " member " arrive at another address or interface; correct the routes of that member"
    }
    END {
      if (unknown && (unheard || !are_members_known))
        print "packets arrive from an unknown address, which may belong to a member; start all members, and list their other addresses in peers"
    }'
}
