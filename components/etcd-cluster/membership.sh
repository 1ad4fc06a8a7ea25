# shellcheck shell=sh
# How the member NAME of an etcd cluster comes into it, stays in it and leaves it. A member's script
# includes this file (member.sh) after process.sh, cause.sh and turn.sh. Variables: MEMBERS, as in
# --initial-cluster, of the settings; EXISTS, whether the cluster was alive when its members or
# hosts last changed (yes, no or lost: etcd-cluster/rosterRules.ts).

# The member's URLs, after TLS is set.
own_urls() {
  PEER=$(scheme)://${ADDRESS-}:${PEER_PORT-}
  OWN=$(scheme)://${ADDRESS-}:${CLIENT_PORT-}
}
# Time for an answer of the running cluster, and for a new member to catch up with it, in seconds.
ANSWER_SEC=30
CATCH_UP_SEC=120
HEALTH_SEC=60
# How long a probe waits for a leader. An election takes up to 2 s.
ELECTION_SEC=3

has_data() { [ -d "$STATE/data/member" ]; }

# The id of the member to which the data on this host belongs, whatever its address: the log's
# second record begins with it (walpb.Record and etcdserverpb.Metadata in etcd's sources). Nothing
# without data.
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

# own_row URLS: this host's member, as its cluster knows it
own_row() { rows "$1" | grep "^$(member_id), " || :; }

wipe() {
  stop
  rm -rf "$STATE/data"
}

start() {
  "start_$SUPERVISOR"
  await_listening
  await_data
}

# etcd creates its data after it has begun to listen, and from then on it does not start without.
await_data() {
  for _ in $(seq 100); do
    if has_data; then
      rm -f "$MAY_BE_EMPTY"
      return
    fi
    sleep 0.1
  done
}

# remember LIST STATE: keeps the flags of the first start, without data.
remember() {
  stop # systemd keeps starting a member that has lost its data, with the old flags
  : >"$MAY_BE_EMPTY"
  echo "--initial-cluster-token $TOKEN --initial-cluster $1 --initial-cluster-state $2" >"$STATE/bootstrap"
}

# EXISTS stays as it is after the cluster has started. From then on every run is a repair
# (hasExisted in EtcdCluster.ts).
may_found() {
  if repairing; then return 1; fi
  case $EXISTS-$VERB in no-up | lost-*) ;; *) return 1 ;; esac
}

# A member without data starts the first cluster together with the others, or joins the running one.
# etcd itself refuses to start the first one again while members of it answer.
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
    [ "$(date +%s)" -lt "$end" ] || refuse "its cluster has refused another member for $CATCH_UP_SEC s: $(cat "$STATE/refusal")"
    in_turn join
    [ "$again" = no ] || sleep 1
  done
}

# The name of the only other member, or a placeholder.
other_member() { echo "$MEMBERS" | tr , '\n' | awk -F = -v own="${NAME:?}" '$1 != own { other = $1; count++ } END { print count == 1 ? other : "MEMBER" }'; }

# wanted NAME PEER_URL: whether the settings have this member, which may not have its new address
# yet, or no name before it starts.
wanted() { case ,$MEMBERS, in *",${1:-=}="* | *"=$2,"*) ;; *) return 1 ;; esac }

# Removes what keeps the cluster from taking a new member: an entry of this one's own whose data is
# lost, and members that do not answer and are not in the settings.
forget() {
  rows "$CLUSTER" | while read -r row; do
    name=$(column "$row" 3) peer=$(column "$row" 4) client=$(column "$row" 5)
    if [ "$peer" = "$PEER" ] && [ "${name:-$NAME}" = "$NAME" ]; then
      [ "$(column "$row" 2)" = started ] || continue
    elif { [ "$name" != "$NAME" ] && wanted "$name" "$peer"; } || { [ -n "$client" ] && [ -n "$(healthy "$client" 2)" ]; }; then
      continue
    fi
    remove_member "$CLUSTER" "$row" || { reason "$said" >"$STATE/refusal" && exit 75; }
  done
}

# A learner has no vote until it has caught up, so its start takes no quorum away. etcd has learners
# since 3.4.
learner() { [ "$(minor "$(version_of "$(program_folder)/etcd")")" = 3 ] || echo --learner; }

# The members as in --initial-cluster. etcd compares the URLs only, and the name of a member that
# has not started is empty.
member_list() {
  rows "$CLUSTER" | awk -F ', ' -v name="$NAME" -v own="$PEER" '{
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
  remember "$(member_list)" existing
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

# Each member tells for itself, because any other host may be off. Its repair makes quorum.sh wait
# again.
holds_quorum() {
  own_urls
  end=$(($(date +%s) + ELECTION_SEC))
  until has_leader; do
    [ "$(date +%s)" -lt "$end" ] ||
      drifted "it has no quorum with its peers on TCP port $PEER_PORT; up waits for the quorum, or shows the cause"
    sleep 0.5
  done
}

# Unlike a health check, this tells a lost quorum from a slow answer. Before its first quorum a
# member answers no client.
has_leader() {
  [ "$(unit_state)" != activating ] || return 1
  said=$(ctl "$OWN" 3 endpoint status -w fields) || :
  case $said in
  *'"Leader" : 0'*) return 1 ;;
  *'"Leader" : '*) ;;
  *) refuse "cannot tell whether it has a quorum: no answer at $OWN" ;;
  esac
}

# Whether this host's member is a learner or a voter. Nothing while the cluster does not answer, or
# the log has no record yet.
standing() { own_row "$CLUSTER" | awk -F ', *' '{ print $6 == "true" ? "learner" : "voter" }'; }

# etcd refuses to give a learner its vote before it has the leader's data.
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

# Whether the running cluster does not have the member to which this host's data belongs: it was
# removed there, or was added once more without its data. Certain only of a cluster with this one's
# mark.
stranger() {
  own=$(member_id) all=$(rows "$CLUSTER")
  [ -n "$own" ] && [ -n "$all" ] && ! printf '%s\n' "$all" | grep -q "^$own, " &&
    [ "$(ctl "$CLUSTER" 3 get --print-value-only "$MARK")" = "$TOKEN" ]
}

# The peer URL of the last start.
last_peer() { last_command | sed -n 's/.* --listen-peer-urls \([^ ]*\) .*/\1/p'; }

# Members keep dialling each other at the addresses that their data has (quorum.sh changes these),
# so one that has another address now finds the others only where they were. It must not start at an
# address that they have for another member: etcd checks only in streams for whom a message is, and
# what is for the other one would damage its data.
check_move() {
  [ -n "$(last_peer)" ] && [ "$(last_peer)" != "$PEER" ] || return 0
  others=$(printf '%s\n' "${PEERS:?}" | awk -v name="$NAME" '$1 != name { print $3 }')
  # With TLS, a member takes HTTP/2 from its peers for gRPC.
  known=$(for url in $others; do http 3 --http1.1 "$url/members" 2>/dev/null | tr '{' '\n' | grep '"id"' || :; done)
  [ "$MEMBERS" = "$NAME=$PEER" ] || [ -n "$known" ] ||
    refuse "this host's address has changed, and no other member answers at its last known address; start them, or change the address of one host at a time"
  ! printf '%s\n' "$known" | grep -Fv "\"name\":\"$NAME\"" | grep -Fq "\"$PEER\"" ||
    refuse "this host's address is still registered to another member; give it one that none of them had"
}

# A member with data keeps it, whatever the settings say of the others.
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

# A quorum must be healthy without this member. Of two members none can do without the other, so
# both must be healthy; and all must be before an upgrade.
restart() {
  size=$(voters "$CLUSTER")
  least=$((size / 2 + 1)) why="its restart would end the quorum"
  if [ "${upgrade:-no}" = yes ]; then least=$size why="an upgrade needs all of them"; fi
  end=$(($(date +%s) + HEALTH_SEC))
  until
    others=$(healthy "$(rows "$CLUSTER" | grep -v "^$(member_id), " | awk -F ', ' '$5 { print $5 }' | paste -sd , -)" 2 | grep -c . || :)
    [ "$others" -ge "$least" ] || [ "$others" -ge $((size - 1)) ]
  do
    [ "$(date +%s)" -lt "$end" ] || refuse "of $size members only $others others are healthy, and $why; it was left unchanged"
    renew
    sleep 1
  done
  start
  await_health
  place_member "$OWN" "$PEER"
}

# Leaves the cluster, so that the others do not count on it any more. Without a quorum there is none
# to leave.
leave() {
  if [ -z "${CLIENT_PORT:-}" ] || ! has_data || [ -z "$(healthy "$OWN" 1)" ] || [ "$(voters "$OWN")" -le 1 ]; then return 0; fi
  remove_member "$(rows "$OWN" | awk -F ', ' '$5 { print $5 }' | paste -sd , -)" "$(own_row "$OWN")" || :
}
