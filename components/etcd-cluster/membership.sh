# shellcheck shell=sh
# Functions with which the etcd member NAME joins its cluster, restarts within the cluster and
# leaves it. member.sh includes this file after process.sh, cause.sh and turn.sh.
#
# Variables:
#   MEMBERS  all configured members, in the format of --initial-cluster
#   EXISTS   whether the cluster may have been running when its members or hosts last changed: yes,
#            no or lost (etcd-cluster/rosterRules.ts)

# Sets PEER and OWN to the member's peer URL and client URL. Set TLS first, because TLS selects http
# or https.
own_urls() {
  PEER=$(scheme)://${ADDRESS-}:${PEER_PORT-}
  OWN=$(scheme)://${ADDRESS-}:${CLIENT_PORT-}
}
# Timeouts in seconds: for the running cluster to respond, for a new member to catch up, and for a
# member to become healthy.
ANSWER_SEC=30
CATCH_UP_SEC=120
HEALTH_SEC=60
# How long a failed new member tries to leave, in seconds. An undo has 30 s after a timeout.
LEAVE_SEC=10
# How long the drift probe waits for the member to have a leader, in seconds. An election takes up
# to 2 s.
ELECTION_SEC=3

# Prints the id of the member that this host's data belongs to, or nothing if there is no data. The
# id does not depend on the member's address: it is read from the start of the second record in the
# write-ahead log (walpb.Record and etcdserverpb.Metadata in etcd's sources).
member_id() {
  for log in "$STATE"/data/member/wal/*.wal; do
    od -An -v -tu1 -N 64 "$log" 2>/dev/null
    break
  done | awk '
    { for (i = 1; i <= NF; i++) byte[count++] = $i }
    END {
      if (count < 64) exit
      at = 8 + byte[0] + byte[7] % 128 + 11 # after the first record, and the type of the second one
      while (byte[at] >= 128) at++          # its checksum
      at += 4
      do for (bit = 1; bit < 128; bit *= 2) bits = (int(byte[at] / bit) % 2) bits; while (byte[at++] >= 128)
      while (length(bits) % 4) bits = 0 bits
      for (i = 1; i <= length(bits); i += 4) {
        digit = 8 * substr(bits, i, 1) + 4 * substr(bits, i + 1, 1) + 2 * substr(bits, i + 2, 1) + substr(bits, i + 3, 1)
        id = id sprintf("%x", digit)
      }
      sub(/^0+/, "", id)
      print id
    }'
}

# own_row URLS: prints the row of the cluster's member list that describes this host's member.
own_row() { rows "$1" | grep "^$(member_id), " || :; }

wipe() {
  stop
  remove_data
}

start() {
  "start_$SUPERVISOR"
  await_listening
  await_data
}

# Waits until etcd has created its data, which happens after etcd starts listening. Then removes the
# marker file MAY_BE_EMPTY, so that the systemd unit refuses any later start without data.
await_data() {
  for _ in $(seq 100); do
    if has_data; then
      rm -f "$MAY_BE_EMPTY"
      return
    fi
    sleep 0.1
  done
}

# remember LIST STATE: prepares the etcd member to start without data, by saving LIST as its
# --initial-cluster and STATE (new or existing) as its --initial-cluster-state.
remember() {
  stop # systemd keeps starting a member that has lost its data, with the old flags
  : >"$MAY_BE_EMPTY"
  echo "--initial-cluster-token $TOKEN --initial-cluster $1 --initial-cluster-state $2" >"$STATE/bootstrap"
}

# Succeeds if this member may bootstrap a new etcd cluster. The variable EXISTS (whether the cluster
# may be running) cannot decide this alone, because it keeps its value after the cluster has
# started. Once the cluster has had a quorum, every run of this script counts as a repair
# (hasExisted in members.ts), and a repair never bootstraps.
may_found() {
  if repairing; then return 1; fi
  case $EXISTS-$VERB in no-up | lost-*) ;; *) return 1 ;; esac
}

# Starts a member that has no data: the member either bootstraps a new cluster with the other
# members, or joins the running cluster. As a safeguard, etcd itself refuses to bootstrap again
# while members of the running cluster respond.
enter() {
  if may_found && ! find_cluster 1; then
    remember "${MEMBERS:?}" new
    start
    return
  fi
  end=$(($(date +%s) + ANSWER_SEC))
  until [ -n "${CLUSTER:-}" ] || find_cluster 3; do
    [ "$(date +%s)" -lt "$end" ] ||
      refuse "it has no data, and no member of its cluster answers with a quorum ($(client_urls | sed 's/,/, /g')), so it cannot join. The other members must run, and this host must reach them at these URLs; $(continuing "$(other_member)"). If none has it, restore a backup, or replace the cluster's token (the resource that ends in -creation) for an empty one"
    sleep 1
  done
  end=$(($(date +%s) + CATCH_UP_SEC))
  again=yes
  until [ "$again" = no ]; do
    [ "$(date +%s)" -lt "$end" ] || refuse "the cluster has refused to add this member for $CATCH_UP_SEC s: $(cat "$STATE/refusal")"
    in_turn join
    [ "$again" = no ] || sleep 1
  done
}

# Prints the other member's name in a two-member cluster, or else the placeholder MEMBER, for an
# error message.
other_member() { echo "$MEMBERS" | tr , '\n' | awk -F = -v own="${NAME:?}" '$1 != own { other = $1; count++ } END { print count == 1 ? other : "MEMBER" }'; }

# wanted NAME PEER_URL: succeeds if a configured etcd member (in MEMBERS) has this name or this peer
# URL. Either match is enough, because etcd still lists a member whose address changed under its old
# URL, and lists a member that has not started without a name.
wanted() { case ,$MEMBERS, in *",${1:-=}="* | *"=$2,"*) ;; *) return 1 ;; esac }

# Removes the entries that would keep the cluster from accepting a new member: this member's own old
# entry, whose data is lost, and unresponsive members that are no longer configured.
forget() {
  members=$(sure_rows "$CLUSTER")
  echo "$members" | while read -r row; do
    name=$(column "$row" 3) peer=$(column "$row" 4) client=$(column "$row" 5)
    if [ "$peer" = "$PEER" ] && [ "${name:-$NAME}" = "$NAME" ]; then
      [ "$(column "$row" 2)" = started ] || continue
    elif { [ "$name" != "$NAME" ] && wanted "$name" "$peer"; } || { [ -n "$client" ] && [ -n "$(healthy "$client" 2)" ]; }; then
      continue
    fi
    remove_member "$CLUSTER" "$row" || { reason "$said" >"$STATE/refusal" && exit 75; }
  done
}

# Prints the flag --learner, except for etcd 3.3, which has no learners. A learner does not vote
# until it has caught up, so adding a learner cannot cost the cluster its quorum.
learner() { [ "$(minor "$(version_of "$(program_folder)/etcd")")" = 3 ] || echo --learner; }

# Prints the running cluster's members in the format of --initial-cluster. The other members get
# placeholder names, because a member that has not started has no name, and etcd compares only the
# URLs.
member_list() {
  members=$(sure_rows "$CLUSTER") || return
  echo "$members" | awk -F ', ' -v name="$NAME" -v own="$PEER" '{
    count = split($4, urls, ",")
    for (each = 1; each <= count; each++) printf "%s%s=%s", (out++ ? "," : ""), (urls[each] == own ? name : "m" NR), urls[each]
  }'
}

join() {
  forget
  row=$(entry "$CLUSTER" "$PEER")
  if [ -z "$row" ]; then
    # shellcheck disable=SC2046 # a flag or none
    said=$(ctl "$CLUSTER" 5 member add "$NAME" --peer-urls "$PEER" $(learner)) || {
      reason "$said" >"$STATE/refusal"
      exit 75
    }
    until row=$(entry "$CLUSTER" "$PEER") && [ -n "$row" ]; do sleep 0.1; done
  fi
  initial_cluster=$(member_list)
  remember "$initial_cluster" existing
  start
  catch_up
}

await_health() {
  end=$(($(date +%s) + HEALTH_SEC))
  until [ -n "$(healthy "$OWN" 2)" ]; do
    if [ "$(date +%s)" -ge "$end" ]; then
      echo "etcd member $NAME: no quorum after $HEALTH_SEC s" >&2
      explain_no_quorum >&2
      roll_back
      return 1
    fi
    renew
    sleep 0.3
  done
}

# Reports drift if this member has no quorum. Each member probes itself, because any other host may
# be off. Repairing the member makes quorum.sh run again and wait for the quorum.
holds_quorum() {
  own_urls
  end=$(($(date +%s) + ELECTION_SEC))
  until has_leader; do
    [ "$(date +%s)" -lt "$end" ] ||
      drifted "it has no quorum with its peers on TCP port $PEER_PORT; up waits for the quorum, or shows the cause"
    sleep 0.5
  done
}

# Succeeds if the member reports a leader. Unlike etcd's health check, this distinguishes a lost
# quorum from a slow response. A unit that is still activating counts as having no leader, because
# etcd serves no clients before its first quorum.
has_leader() {
  [ "$(unit_state)" != activating ] || return 1
  said=$(ctl "$OWN" 3 endpoint status -w fields) || :
  case $said in
  *'"Leader" : 0'*) return 1 ;;
  *'"Leader" : '*) ;;
  *) refuse "cannot tell whether it has a quorum: no answer at $OWN" ;;
  esac
}

# Prints "learner" or "voter" for this host's member. Prints nothing if the cluster does not
# respond, or if the write-ahead log does not contain the member's id yet.
standing() { own_row "$CLUSTER" | awk -F ', *' '{ print $6 == "true" ? "learner" : "voter" }'; }

# Promotes this member from learner to voter. Retries, because etcd refuses the promotion until the
# learner has caught up with the leader.
catch_up() {
  end=$(($(date +%s) + CATCH_UP_SEC))
  until [ "$(standing)" = voter ]; do
    said=$(ctl "$CLUSTER" 3 member promote "$(member_id)") || :
    if [ "$(date +%s)" -ge "$end" ]; then
      echo "etcd member $NAME: it has not caught up with its cluster after $CATCH_UP_SEC s ($(reason "$said"))" >&2
      explain_no_quorum >&2
      return 1
    fi
    renew
    sleep 0.3
  done
  await_health
}

# Succeeds if the member id in this host's data is no longer in the running cluster, because the
# member was removed, or was added again under a new id. Succeeds only if the cluster holds this
# environment's token, which proves that the right cluster responded.
stranger() {
  own=$(member_id) all=$(rows "$CLUSTER")
  [ -n "$own" ] && [ -n "$all" ] && ! printf '%s\n' "$all" | grep -q "^$own, " &&
    [ "$(ctl "$CLUSTER" 3 get --print-value-only "$MARK")" = "$TOKEN" ]
}

# Prints the peer URL that the member was last started with.
last_peer() { last_command | sed -n 's/.* --listen-peer-urls \([^ ]*\) .*/\1/p'; }

# Fails if the member's address has changed and starting at the new address would not work. Members
# keep dialling each other at the addresses stored in their data until quorum.sh updates them, so at
# least one other member must still respond at its old address. The new address also must not be
# registered to another member: etcd verifies a message's recipient only on streams, so messages
# meant for the other member would corrupt this member's data.
check_move() {
  [ -n "$(last_peer)" ] && [ "$(last_peer)" != "$PEER" ] || return 0
  others=$(printf '%s\n' "${PEERS:?}" | awk -v name="$NAME" '$1 != name { print $3 }')
  # Force HTTP/1.1, because with TLS etcd treats an HTTP/2 request on the peer port as gRPC.
  known=$(for url in $others; do http 3 --http1.1 "$url/members" 2>/dev/null | tr '{' '\n' | grep '"id"' || :; done)
  [ "$MEMBERS" = "$NAME=$PEER" ] || [ -n "$known" ] ||
    refuse "this host's address has changed, and no other member answers at its last known address; start them, or change the address of one host at a time"
  ! printf '%s\n' "$known" | grep -Fv "\"name\":\"$NAME\"" | grep -Fq "\"$PEER\"" ||
    refuse "this host's address is still registered to another member; give the host an address that no member has had"
}

# Starts or reconfigures a member that already has data. The member keeps its data even if the
# configured list of members has changed, unless the cluster has dropped the member or is being
# recovered from another member.
resume() {
  CLUSTER=
  if [ -z "$(healthy "$OWN" 1)" ]; then
    if find_cluster 2; then
      if stranger; then
        if is_alone; then stop_and_copy; fi # the one that went on may lack writes that this one has
        wipe
        enter
        return
      fi
      standing=$(standing)
    elif is_alone && ! repairing; then # in a repair that loss is over, and the others may only be off
      after_the_loss
      return
    fi
  fi
  if ! "unchanged_$SUPERVISOR"; then
    check_move
    if [ "${standing-voter}" = voter ] && running && find_cluster 2 && [ "$(voters "$CLUSTER")" -gt 1 ]; then in_turn restart; else start; fi
  fi
  if [ "${standing-voter}" != voter ]; then in_turn catch_up; fi
}

# Restarts the member once enough other members are healthy to keep the quorum without it. A
# two-member cluster always loses its quorum during a restart, so there the other member only has to
# be healthy. Before an upgrade, all other members must be healthy.
restart() {
  size=$(voters "$CLUSTER")
  least=$((size / 2 + 1)) why="a restart would lose the quorum"
  if [ "${upgrade:-no}" = yes ]; then least=$size why="an upgrade needs all members"; fi
  end=$(($(date +%s) + HEALTH_SEC))
  until
    others=$(healthy "$(rows "$CLUSTER" | grep -v "^$(member_id), " | awk -F ', ' '$5 { print $5 }' | paste -sd , -)" 2 | grep -c . || :)
    [ "$others" -ge "$least" ] || [ "$others" -ge $((size - 1)) ]
  do
    [ "$(date +%s)" -lt "$end" ] || refuse "this member was not restarted: only $others of the other $((size - 1)) members are healthy, and $why"
    renew
    sleep 1
  done
  start
  await_health
  place_member "$OWN" "$PEER"
}

# Removes this member from the cluster, so that the member no longer counts towards the quorum. Does
# nothing if the cluster has no quorum or no other voting member. The removal may fail, because in a
# destroy all members leave at once. If the cluster goes on, quorum.sh has removed the member before.
leave() {
  if [ -z "${CLIENT_PORT:-}" ] || ! has_data || [ -z "$(healthy "$OWN" 1)" ] || [ "$(voters "$OWN")" -le 1 ]; then return 0; fi
  remove_member "$(rows "$OWN" | awk -F ', ' '$5 { print $5 }' | paste -sd , -)" "$(own_row "$OWN")" || :
}

# Takes the member of a failed first up out of its cluster. The cluster goes on, unlike in a destroy,
# and may need this member's vote. So the script exits, and the member stays, unless the cluster has
# removed the member or has never had a quorum.
leave_or_stay() {
  has_data || return 0
  stays="so that its cluster keeps the quorum, it stays on this host; run up again"
  if ! find_cluster 2; then
    if grep -q -e '--initial-cluster-state existing' "$STATE/bootstrap"; then
      refuse "it cannot leave while its cluster does not answer; $stays"
    fi
    return
  fi
  members=$(rows "$CLUSTER")
  [ -n "$members" ] || refuse "its cluster does not list the members; $stays"
  row=$(printf '%s\n' "$members" | grep -F ", $PEER, ") || return 0
  [ "$row" != "$members" ] || return 0
  # etcd refuses a removal while a member has been connected for less than 5 s.
  end=$(($(date +%s) + LEAVE_SEC))
  until remove_member "$CLUSTER" "$row"; do
    [ "$(date +%s)" -lt "$end" ] || refuse "it could not leave its cluster ($(reason "$said")); $stays"
    sleep 1
  done
}
