# shellcheck source-path=components/etcd/scripts
# Functions that query an etcd cluster or change its list of members. URLS stands for client URLs
# that are separated by commas. A ROW is a line of `etcdctl member list`, with the columns id,
# status, name, peer URLs, client URLs and the learner flag.
#
# Variables:
#   NAME   name of this host's member
#   PEERS  one "NAME CLIENT_URL PEER_URL" line for each current or former member
#   TOKEN  the cluster's token
. ./common.sh
. ./http.sh

# The etcd key (v3 API) under which the cluster stores its own token, so that scripts can tell this
# cluster from others.
# shellcheck disable=SC2034 # used by the including scripts
TOKEN_KEY=dockernet/token

# The URLS at which this script reaches the cluster; empty until the cluster is found.
# shellcheck disable=SC2034 # used by the including scripts
cluster_urls=

# run_etcdctl URLS SEC ARGUMENT...: runs etcdctl with the v3 API against URLS, with a timeout of SEC
# seconds. Prints etcdctl's errors along with its output.
run_etcdctl() { run_etcdctl_on_input "$@" </dev/null 2>&1; }

# run_etcdctl_on_input URLS SEC ARGUMENT...
run_etcdctl_on_input() {
  local urls="$1" limit_sec="$(($2 + EXTRA_SEC))"
  local etcdctl
  shift 2
  etcdctl=$(print_etcdctl_path) || return
  call_etcdctl "$((limit_sec + 2))" "$etcdctl" 3 "$urls" \
    --dial-timeout "$((1 + EXTRA_SEC))s" --command-timeout "${limit_sec}s" "$@"
}

# Without a record of the member's etcd version, prints the name of the etcdctl on PATH.
print_etcdctl_path() {
  local folder
  folder=$(print_last_program_folder) || return
  echo "${folder:+$folder/}etcdctl"
}

read_etcdctl_api() {
  local etcdctl
  etcdctl=$(print_etcdctl_path) || exit
  read_api_variable "$etcdctl"
}

# print_etcdctl_reason OUTPUT: prints the error message in etcdctl's OUTPUT, without its log lines.
# etcdctl reports an error of its own start only as the last line of its log.
print_etcdctl_reason() {
  local reason
  reason=$(echo "$1" | sed -n 's/^Error: *//p' | tail -n 1) || reason=
  [ -n "$reason" ] || reason=$(echo "$1" | awk 'NF { last = $0 } END { print last }') || reason=
  print_printable "${reason:-no answer}"
}

# print_field OUTPUT NAME: prints the values of a field in the OUTPUT of `etcdctl -w fields`.
print_field() { echo "$1" | sed -n "s/^\"$2\" : //p"; }

# print_key URLS KEY: prints the value of a v3 key, or nothing if the key is not set.
print_key() { run_etcdctl "$1" 3 get --print-value-only "$2"; }

# list_alarms URLS: prints the cluster's active alarms, and fails if the cluster does not respond.
# During an alarm the cluster still has a quorum, but rejects v3 writes.
list_alarms() {
  local output
  output=$(run_etcdctl "$1" 3 alarm list) || return
  list_alarm_names "$output"
}

# Prints the URLS of all members in PEERS.
print_client_urls() {
  echo "${PEERS:?}" | awk '{ printf "%s%s", (NR > 1 ? "," : ""), $2 } END { print "" }'
}

# print_member_names URLS: prints the names of these members, separated by commas and spaces.
print_member_names() {
  echo "${PEERS:?}" | awk -v urls=",$1," '
    index(urls, "," $2 ",") && !seen[$2]++ { printf "%s%s", (count++ ? ", " : ""), $1 }
    END { print "" }'
}

# print_healthy_urls URLS SEC: prints the result of list_healthy_urls as URLS, in a fixed order.
print_healthy_urls() {
  local healthy_urls
  healthy_urls=$(list_healthy_urls "$1" "$2")
  healthy_urls=$(echo "$healthy_urls" | sort -u) || return
  echo "$healthy_urls" | paste -sd , -
}

# list_urls URLS: prints one URL per line.
list_urls() { echo "$1" | tr , '\n'; }

# list_url_groups LINES: each of the LINES is a URL followed by a text. Prints the URLS with the
# same text on one line, and the largest group first.
list_url_groups() {
  echo "$1" | awk '
    NF {
      url = $1
      $1 = ""
      if (!($0 in number)) number[$0] = ++count
      group = number[$0]
      urls[group] = urls[group] (size[group]++ ? "," : "") url
    }
    END {
      for (wanted = NR; wanted > 0; wanted--)
        for (group = 1; group <= count; group++) if (size[group] == wanted) print urls[group]
    }'
}

# has_several_lines TEXT
has_several_lines() { contains "$1" "$NEWLINE"; }

# is_healthy URL SEC: see list_healthy_urls.
is_healthy() {
  local healthy_urls
  healthy_urls=$(list_healthy_urls "$1" "$2")
  [ -n "$healthy_urls" ]
}

# list_healthy_urls URLS SEC: prints the client URLs of the members that prove a quorum, one per
# line. etcd's health check commits a proposal, so learners and members without a quorum fail the
# check. A check can fail for other reasons too, so a missing URL alone justifies no deletion.
list_healthy_urls() {
  local listening_urls output
  listening_urls=$(print_listening_urls "$1" "$2") || return 0
  [ -n "$listening_urls" ] || return 0
  output=$(run_etcdctl "$listening_urls" "$2" endpoint health) || : # One unhealthy member fails it.
  list_quorate_urls "$output" || :
}

# print_listening_urls URLS SEC: prints the URLS that accept TCP connections. Filtering saves time:
# etcdctl waits for an unreachable URL until its timeout, and backs off for a second after each
# refused connection (https://github.com/grpc/grpc/blob/master/doc/connection-backoff.md).
print_listening_urls() {
  local urls url
  urls=$(list_urls "$1") || return
  for url in $urls; do
    print_url_if_listening "$url" "$2" &
  done | paste -sd , -
}

# is_listening URLS: succeeds if one of the URLS accepts TCP connections.
is_listening() {
  local listening_urls
  listening_urls=$(print_listening_urls "$1" 1) || exit
  [ -n "$listening_urls" ]
}

# print_url_if_listening URL SEC: curl's time_connect is nonzero if the TCP connection succeeded,
# even if no response followed.
print_url_if_listening() {
  local connect_sec
  connect_sec=$(run_curl "$2" -k -o /dev/null -w '%{time_connect}' "$1/version" 2>/dev/null) || :
  case $connect_sec in *[1-9]*) echo "$1" ;; esac
}

# list_member_rows URLS: prints one ROW per member. Fails unless the cluster lists its members.
list_member_rows() {
  local output
  output=$(run_etcdctl "$1" 3 member list) || return
  echo "$output" | grep -E '^[0-9a-f]+, (un)?started, '
}

# list_member_rows_with_retries URLS: fails with a message after three attempts.
list_member_rows_with_retries() {
  for _ in 1 2 3; do
    if list_member_rows "$1"; then return 0; fi
    sleep 0.5
  done
  echo "etcd: the cluster did not list its members at $1" >&2
  return 1
}

# print_column LINE NUMBER: LINE is a ROW or a line of `etcdctl endpoint status`.
print_column() { echo "$1" | awk -F ', *' -v column="$2" '{ print $column }'; }
print_row_status() { print_column "$1" 2; }
print_row_name() { print_column "$1" 3; }
print_row_peer_url() { print_column "$1" 4; }
print_row_client_url() { print_column "$1" 5; }
print_endpoint_id() { print_column "$1" 2; }

# has_member_id ROWS ID
has_member_id() { contains "$NEWLINE$1" "$NEWLINE$2, "; }

# count_voters ROWS
count_voters() { select_lines "$1" -Evc ', true$'; }

# print_urls_in_rows ROWS: prints the URLS of these members. An unstarted member has none.
print_urls_in_rows() {
  echo "$1" | awk -F ', ' '
    { client_url = $5 }
    client_url { printf "%s%s", (count++ ? "," : ""), client_url }
    END { print "" }'
}

# update_peer_url URL PEER_URL: registers PEER_URL as the peer URL of the member that responds at
# the client URL, if the cluster still has an old address for that member.
update_peer_url() {
  local output id
  if output=$(run_etcdctl "$1" 3 endpoint status); then
    id=$(print_endpoint_id "$output") || return
    if has_peer_url "$1" "$id" "$2"; then return 0; fi
    if output=$(run_etcdctl "$1" 5 member update "$id" --peer-urls "$2"); then return 0; fi
  fi
  echo "etcd: the new address of a member could not be set ($2): $(print_etcdctl_reason "$output")" >&2
  return 1
}

# has_peer_url URLS ID PEER_URL: false also if the cluster does not respond. Setting the same peer
# URL again does no harm.
has_peer_url() {
  local rows row peer_url
  rows=$(list_member_rows "$1") || return 1
  row=$(select_lines "$rows" -e "^$2, ") || return 1
  peer_url=$(print_row_peer_url "$row") || return 1
  [ "$peer_url" = "$3" ]
}

# remove_member URLS ROW: removes the member in ROW from the cluster. Fails unless the member is
# known to be gone, and sets removal_error to the reason.
remove_member() {
  local id="${2%%,*}"
  local output remaining_rows
  hand_over_leadership "$1" "$2" || : # This only saves the cluster an election.
  if output=$(run_etcdctl "$1" 5 member remove "$id"); then return 0; fi
  # shellcheck disable=SC2034 # used by the including scripts
  removal_error=$(print_etcdctl_reason "$output")
  remaining_rows=$(list_member_rows "$1") || return 1
  ! has_member_id "$remaining_rows" "$id"
}

# hand_over_leadership URLS ROW: if the member in ROW is the leader, moves the leadership to another
# member in URLS.
hand_over_leadership() {
  local leaving_id="${2%%,*}" leader_url='' successor_id=''
  local leaving_url urls url status id
  leaving_url=$(print_row_client_url "$2") || return
  urls=$(echo "$1,$leaving_url" | tr , ' ') || return
  for url in $urls; do
    status=$(run_etcdctl "$url" 3 endpoint status) || continue
    id=$(print_endpoint_id "$status") || return
    if [ "$id" != "$leaving_id" ]; then
      successor_id=$id
    elif is_leader_status "$status"; then
      leader_url=$url
    fi
  done
  if [ -z "$leader_url" ] || [ -z "$successor_id" ]; then return 0; fi
  run_etcdctl "$leader_url" 5 move-leader "$successor_id" >/dev/null
}

# print_leader_url URLS: prints URLS if none of these members says that it is the leader.
print_leader_url() {
  local urls url status
  urls=$(list_urls "$1") || return
  for url in $urls; do
    status=$(run_etcdctl "$url" 3 endpoint status) || continue
    if is_leader_status "$status"; then
      echo "$url"
      return
    fi
  done
  echo "$1"
}

# is_leader_status STATUS: succeeds if STATUS, a line of `etcdctl endpoint status`, is the leader's.
# Reads the first true or false in the line, because the column's position differs between etcd
# versions.
is_leader_status() { contains "${1%%false*}" true; }
