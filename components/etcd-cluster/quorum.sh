# shellcheck shell=sh
# Waits until every member of an etcd cluster is healthy, which requires a quorum. After an upgrade,
# also waits until the cluster has switched to the new version. Then removes the members that are no
# longer configured, one at a time, while the remaining members stay healthy.
#
# Variables:
#   NAME                        name of this host's member
#   PEERS                       as in cluster.sh, but without former members
#   TOKEN                       the cluster's token
#   TIMEOUT                     timeout of each wait, in seconds
#   SUPERVISOR                  systemd or nohup
#   STARTED, REPAIRS, MACHINES  not read; these values change whenever a member's script runs, which
#                               makes Pulumi run this script again
#   ROSTER                      not read; the roster's digest, which the Pulumi state keeps as proof
#                               that the cluster had a quorum
#   OWNER                       project/stack; may be empty
#   LAB_RECOVER                 the command that repairs the lab; empty in other programs
# shellcheck source=components/etcd-cluster/common.sh
. ./common.sh
# shellcheck source=components/etcd-cluster/cluster.sh
. ./cluster.sh
# shellcheck source=components/etcd-cluster/cause.sh
. ./cause.sh
# shellcheck source=components/etcd-cluster/http.sh
. ./http.sh

check() { :; }
down() { :; }

# Prints each unhealthy member with its URL and the reason. etcd's health check commits a proposal,
# so a member that passes the check has a quorum.
silent() {
  said=
  if [ -n "${WHY-}" ] || all_listen; then said=$(ctl "$(client_urls)" 3 endpoint health || :); fi
  echo "$PEERS" | while read -r name url _; do
    printf '%s\n' "$said" | quorate | grep -Fxq "$url" || echo "$name ($url: $(said_of "$url"))"
  done
}

all_listen() { [ "$(listening "$(client_urls)" 3 | tr , '\n' | grep -c .)" = "$(echo "$PEERS" | grep -c .)" ]; }

said_of() { { [ -z "${WHY-}" ] || tls_problem "$(etcdctl_path)" "$1"; } | grep . || printf '%s\n' "$said" | sed -n "s|^$1 is unhealthy: *||p" | grep . || echo "no answer"; }

# Succeeds if the missing quorum might be due to hosts that lost their data. Recovering from one
# member can lose writes, so that advice is withheld if the log shows that the peers are running, or
# if any member has a quorum.
may_have_lost_data() {
  case $cause in "" | *"dial tcp "*) ;; *) return 1 ;; esac
  [ -z "$(healthy "$(client_urls)" 3)" ]
}

await_all() {
  end=$(($(date +%s) + ${TIMEOUT:?}))
  while
    unhealthy=$(silent)
    [ -n "$unhealthy" ]
  do
    if [ "$(date +%s)" -ge "$end" ]; then
      unhealthy=$(WHY=yes silent)
      [ -n "$unhealthy" ] || return 0
      echo "etcd: no quorum after $TIMEOUT s from $(echo "$unhealthy" | paste -sd , - | sed 's/,/, /g')" >&2
      explain_no_quorum >&2
      if may_have_lost_data; then echo "etcd: $(continuing "$NAME")" >&2; fi
      return 1
    fi
    sleep 0.3
  done
}

# Prints the member list's rows for members whose peer URL is no longer configured.
unwanted() {
  members=$(sure_rows "$(client_urls)") || return
  peer_urls=$(echo "$PEERS" | cut -d ' ' -f 3 | paste -sd ' ' -)
  echo "$members" | awk -F ', ' -v peers="$peer_urls" 'index(" " peers " ", " " $4 " ") == 0'
}

# remove_when_safe ROW: removes a member, with retries. etcd refuses a removal while any member has
# been connected to the others for less than 5 seconds.
remove_when_safe() {
  end=$(($(date +%s) + TIMEOUT))
  until remove_member "$(client_urls)" "$1"; do
    if [ "$(date +%s)" -ge "$end" ]; then
      echo "etcd: the member $(column "$1" 3) ($(column "$1" 4)) could not be removed within $TIMEOUT s: $(reason "$said")" >&2
      return 1
    fi
    sleep 1
  done
}

# Waits until the cluster version matches the members' version. The leader raises the cluster
# version a few seconds after the last member is upgraded. Skipped without curl, because upgrade.sh
# allows no upgrade without curl.
await_version() {
  command -v curl >/dev/null || return 0
  end=$(($(date +%s) + TIMEOUT))
  while
    all=$(echo "$PEERS" | while read -r _ url _; do versions "$url"; done)
    # Print etcd's cluster version if it still lags behind the lowest minor version that any member
    # runs.
    behind=$(echo "$all" | awk -F '[. ]' '!least || $2 < least { least = $2 } { cluster = $5 } END { if (cluster < least) print "3." cluster }')
    [ -n "$behind" ]
  do
    if [ "$(date +%s)" -ge "$end" ]; then
      echo "etcd: its cluster is still $behind $TIMEOUT s after the upgrade of its members ($(echo "$all" | cut -d ' ' -f 1 | paste -sd ' ' -))" >&2
      return 1
    fi
    sleep 0.3
  done
}

# Clears a NOSPACE alarm, which stays active even after the members restart with a larger quota. If
# the database is still full, the next write raises the alarm again.
end_alarm() {
  case $(alarms "$(client_urls)" || echo unknown) in
  "") ;;
  unknown) echo "etcd: the cluster did not list its alarms, so none was ended; check with etcdctl alarm list" >&2 ;;
  *CORRUPT*) echo "etcd: alarm CORRUPT: a member's data differs from the others', and the v3 API refuses writes: restore a backup" >&2 ;;
  *)
    ctl "$(client_urls)" 5 alarm disarm >/dev/null || :
    ctl "$(client_urls)" 5 put "$MARK" "$TOKEN" >/dev/null ||
      echo "etcd: alarm NOSPACE: the database is at its quota, and the v3 API refuses writes: $(quota_fix)" >&2
    ;;
  esac
}

# A lab has no setting for etcd's flags.
quota_fix() {
  if [ -n "${LAB_RECOVER-}" ]; then
    echo "delete v3 keys with etcdctl del, then run $LAB_RECOVER"
  else
    echo "raise quota-backend-bytes in the flags of EtcdCluster, or delete v3 keys, then compact, defragment and disarm"
  fi
}

up() {
  know_api "$(etcdctl_path)"
  await_all
  end_alarm
  if [ "$(ctl "$(client_urls)" 3 get --print-value-only "$MARK")" = "${TOKEN:?}" ]; then
    await_version
  else
    ctl "$(client_urls)" 5 put "$MARK" "$TOKEN" >/dev/null
  fi
  # After a member's address has changed, etcd still lists the member under the old address. Update
  # the addresses first, or that member would be removed as no longer configured.
  leavers=$(unwanted)
  if [ -n "$leavers" ]; then
    echo "$PEERS" | while read -r _ url peer; do place_member "$url" "$peer" || exit; done
    leavers=$(unwanted)
  fi
  echo "$leavers" | while read -r row; do
    [ -n "$row" ] || continue
    remove_when_safe "$row"
    await_all
  done
  echo "$PEERS"
}
