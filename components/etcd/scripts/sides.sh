# shellcheck source-path=components/etcd/scripts
# Finds the running etcd cluster, and refuses a cluster that has split. A snapshot that is restored
# on one member, or a forced new cluster, makes a second cluster with the same token. A side is a
# group of members that have the same cluster id and the same member list.
. ./advice.sh
. ./compare.sh

# The client URL of the member whose side the user has chosen in this update, or nothing.
chosen_url=

# find_cluster SEC: sets cluster_urls to the URLS of this cluster's members that have a quorum, and
# fails if there are none. Exits if those members have split, unless the user has chosen a side.
find_cluster() {
  local client_urls healthy_urls own_urls sides
  cluster_urls=
  client_urls=$(print_client_urls) || exit
  healthy_urls=$(print_healthy_urls "$client_urls" "$1") || exit
  own_urls=$healthy_urls
  if [ -z "$chosen_url" ]; then own_urls=$(print_own_cluster_urls "$healthy_urls") || exit; fi
  sides=$(list_sides "$own_urls") || exit
  if [ -n "$chosen_url" ]; then
    sides=$(select_lines "$sides" -Fw -e "$chosen_url") || exit
  elif has_several_lines "$sides"; then
    refuse_split "$sides"
  fi
  cluster_urls=$sides
  [ -n "$cluster_urls" ]
}

# print_own_cluster_urls URLS: leaves out other clusters, which may use a former member's address.
print_own_cluster_urls() {
  local urls url own_urls=''
  urls=$(list_urls "$1") || return
  for url in $urls; do
    if is_own_cluster "$url"; then own_urls=${own_urls:+$own_urls,}$url; fi
  done
  echo "$own_urls"
}

# is_own_cluster URL: recognizes the cluster by the token in its key TOKEN_KEY. quorum.sh writes
# that key only once all members are up, and a client may delete or overwrite the key. So unless
# the key names another cluster, a matching name and peer URL are enough.
is_own_cluster() {
  local stored_token rows known_columns matching_rows
  if ! stored_token=$(print_key "$1" "$TOKEN_KEY"); then
    check_access "$1"
    return 1
  fi
  if [ "$stored_token" = "${TOKEN:?}" ]; then return 0; fi
  if is_foreign_token "$stored_token"; then return 1; fi
  rows=$(list_member_rows "$1") || return 1
  known_columns=$(echo "$PEERS" | awk '{ print ", " $1 ", " $3 ", " }') || exit
  matching_rows=$(select_lines "$rows" -F -e "$known_columns") || exit
  [ -n "$matching_rows" ]
}

# is_foreign_token VALUE: with TLS, only a member with a certificate of this cluster's CA answers,
# so another cluster's token there is a copied key.
is_foreign_token() { [ -z "$tls_folder" ] && matches "$1" '^[A-Za-z0-9_-]+-[0-9a-f]{12}$'; }

# check_access URL: refuses if etcd's authentication keeps the scripts from managing the member at
# URL. Only the role root may list the users. A member that does not answer passes.
check_access() {
  local output
  is_listening "$1" || return 0
  if output=$(run_etcdctl "$1" 3 user list); then return 0; fi
  matches "$output" 'etcdserver: (permission denied|user name )' || return 0
  refuse "etcd's authentication rejects dockernet; $(print_access_advice "$1")"
}

# list_sides URLS: prints the URLS of each side on one line, and leaves out a member that does not
# answer. A change of the members between two requests looks like a split, so a split is read twice.
list_sides() {
  local sides
  sides=$(list_sides_once "$1") || return
  if has_several_lines "$sides"; then
    sleep 1
    sides=$(list_sides_once "$1") || return
  fi
  echo "$sides"
}

list_sides_once() {
  local urls url fields ids memberships=''
  urls=$(list_urls "$1") || return
  for url in $urls; do
    fields=$(run_etcdctl "$url" 3 member list -w fields) || continue
    ids=$(select_lines "$fields" -E -e '^"(Cluster)?ID" : ') || return
    ids=$(echo "$ids" | paste -sd ' ' -) || return
    memberships=$memberships$url\ $ids$NEWLINE
  done
  list_url_groups "$memberships"
}

# print_cluster_id URLS: prints the id in hexadecimal, as etcd's log does.
print_cluster_id() {
  local fields id
  fields=$(run_etcdctl "$1" 3 member list -w fields) || return
  id=$(print_field "$fields" ClusterID) || return
  [ -n "$id" ] || return 1
  printf '%x\n' "$id"
}

# refuse_split SIDES
refuse_split() { refuse "$(print_split "$1"). Fix: $(print_choice_advice "$1")"; }

# print_split SIDES
print_split() {
  local side descriptions=''
  for side in $1; do
    descriptions="${descriptions:+$descriptions; }$(print_side "$side")"
  done
  echo "the members have split into separate clusters: $descriptions"
}

# print_side URLS
print_side() {
  local id
  id=$(print_cluster_id "$1") || id=unknown
  echo "$(print_member_names "$1") (cluster $id, $(print_contents "${1%%,*}"))"
}
