# shellcheck source-path=components/etcd/scripts
# The fixes that the errors about an etcd cluster suggest.
#
# Variables:
#   CHOSEN       the member that the argument continueFrom names; may be empty
#   LAB_RECOVER  the command that repairs the lab; empty in other programs
#   RECOVER      the command that mends the cluster in other programs
. ./cluster.sh
. ./names.sh

# print_recovery_advice MEMBER: prints how to recover the cluster from MEMBER after the quorum is
# permanently lost.
print_recovery_advice() {
  echo "if hosts have lost their data for good, continue from one that has it: $(print_choice "$1")"
}

# print_choice_advice GROUPS: each line of GROUPS has the URLS of members with the same data.
print_choice_advice() {
  local urls name choices=''
  for urls in $1; do
    name=$(print_member_names "${urls%%,*}") || return
    choices="${choices:+$choices, or }$(print_choice "$name")"
  done
  echo "choose the data that goes on: $choices. The members with other data keep a copy, and join anew"
}

# print_choice MEMBER: prints how to let the cluster go on with the data of MEMBER.
print_choice() {
  if [ -n "${LAB_RECOVER-}" ]; then
    echo "$LAB_RECOVER --from $1"
  elif [ "$1" = "${CHOSEN-}" ]; then
    echo "remove continueFrom, which acts only once, run up, and give EtcdCluster continueFrom: \"$1\" again"
  else
    echo "give EtcdCluster continueFrom: \"$1\""
  fi
}

# print_etcdctl_command URLS: prints etcdctl's command line for the host of the first member.
print_etcdctl_command() {
  local name etcdctl api_variable tls_flags
  name=$(print_member_names "${1%%,*}") || return
  etcdctl=$(print_etcdctl_path) || return
  api_variable=$(print_api_variable "$etcdctl" 3)
  tls_flags=$(tls_folder=${tls_folder:+/etc/dockernet-etcd-$name/now} print_etcdctl_tls_flags 3)
  echo "${api_variable:+$api_variable }$etcdctl${tls_flags:+ $tls_flags} --endpoints $1"
}

# print_access_advice URL: without TLS, the scripts have no certificate that could name a user.
print_access_advice() {
  local name etcdctl
  name=$(print_member_names "$1") || return
  etcdctl="$(print_etcdctl_command "$1") --user root" || return
  if [ -z "$tls_folder" ]; then
    echo "it needs TLS, so turn it off. As root on the host of $name: $etcdctl auth disable"
    return
  fi
  echo "grant the role root to the etcd user $MEMBER_CN. As root on the host of $name:" \
    "$etcdctl user add $MEMBER_CN --no-password; $etcdctl user grant-role $MEMBER_CN root"
}

# print_majority_advice GROUPS: the first of the GROUPS has most of the members.
print_majority_advice() {
  if [ -z "${LAB_RECOVER-}" ]; then printf '%s' "go on with the data of the majority: ${RECOVER-}. Or "; fi
  print_choice_advice "$1"
}

# print_disarm_advice URLS: prints the end of a sentence.
print_disarm_advice() {
  if [ -n "${LAB_RECOVER-}" ]; then
    echo ". As root on the host of $(print_member_names "${1%%,*}"): $(print_etcdctl_command "$1") alarm disarm"
  else
    echo ": ${RECOVER-}"
  fi
}

# print_quota_advice QUOTA: QUOTA would be large enough. A lab has no setting for etcd's flags.
print_quota_advice() {
  if [ -n "${LAB_RECOVER-}" ]; then
    echo "drop the old revisions with $LAB_RECOVER"
  else
    echo "give EtcdCluster the flag \"quota-backend-bytes\": \"$1\". Or drop the old revisions of all keys: ${RECOVER-}"
  fi
}

# print_slow_disk_advice SEC: an election needs two syncs in a row, and etcd allows at most 50 s.
print_slow_disk_advice() {
  local timeout_sec="$((5 * $1))"
  if [ "$timeout_sec" -gt 50 ]; then timeout_sec=50; fi
  if [ "$timeout_sec" -le "${SLOWNESS:-1}" ]; then
    echo "use a faster disk; a longer election-timeout would not help."
  elif [ -n "${LAB_RECOVER-}" ]; then
    echo "use a faster disk, or lengthen etcd's election-timeout with the setting slowness: $timeout_sec."
  else
    echo "use a faster disk, or give EtcdCluster the flag \"election-timeout\": \"${timeout_sec}000\"."
  fi
}
