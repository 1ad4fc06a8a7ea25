# shellcheck source-path=components/etcd/scripts
# Tells whom the etcd members on this host belong to. A member's folder has the cluster's token in
# the file `token`, and the environment's owner mark in the file `owner`. member.sh includes this
# file, and lists the variables.
. ../../host/library/owned.sh
. ./common.sh

owned() {
  local names name marks
  names=$(list_member_names) || return
  [ -n "$names" ] || return 0
  echo "$names" | while read -r name; do
    marks=$(list_owner_marks "$name") || exit
    marks=$(join_owner_marks "$marks") || exit
    print_owned_object "etcd member" "$name" "$marks"
  done
}

list_member_names() {
  local path name
  for path in /etc/systemd/system/dockernet-etcd-*.service /var/lib/dockernet-etcd-*/. \
    /var/lib/private/dockernet-etcd-*/. /etc/dockernet-etcd-*/.; do
    [ -e "$path" ] || continue
    name=${path##*/dockernet-etcd-}
    name=${name%/.}
    echo "${name%.service}"
  done | sort -u
}

# list_owner_marks NAME: prints the owner mark of the member's unit and of each of its folders.
list_owner_marks() {
  local unit="dockernet-etcd-$1"
  local folder
  if [ -e "/etc/systemd/system/$unit.service" ]; then
    print_file_owner "/etc/systemd/system/$unit.service" || return
  fi
  for folder in "/var/lib/$unit" "/var/lib/private/$unit" "/etc/$unit"; do
    [ -d "$folder" ] || continue
    print_folder_owner "$folder" || return
  done
}

# Refuses if a member of another environment on this host has the same name or port, even if that
# member is stopped.
check_owner() {
  local folder
  for folder in "${STATE%/*}"/dockernet-etcd-* "${PRIVATE%/*}"/dockernet-etcd-*; do
    [ -d "$folder" ] || continue
    if [ "${folder##*/}" = "$UNIT" ]; then
      check_namesake "$folder"
    else
      check_neighbor "$folder"
    fi
  done
}

# check_namesake FOLDER: check_claim judges a member without an owner mark.
check_namesake() {
  local owner
  if has_own_token; then return 0; fi
  owner=$(print_folder_owner "$1") || exit
  owner=$(print_printable "$owner") || exit
  case $owner in - | "${OWNER-}") return 0 ;; esac
  refuse "etcd on this host belongs to environment $owner; use other hosts or member names, or destroy that environment first"
}

# check_neighbor FOLDER: refuses if this member would get a socket of the member in FOLDER. A socket
# that this member has already is accepted, so that a stopped neighbor blocks no other change.
check_neighbor() {
  local token owner own_sockets other_sockets socket environment holder
  token=$(print_file_if_present "$1/token") || exit
  owner=$(print_folder_owner "$1") || exit
  # A former member of this cluster or environment is in the way only while it runs (ports.sh).
  if [ "${token:--}" = "${TOKEN?}" ] || [ "$owner" = "${OWNER-}" ]; then return 0; fi
  own_sockets=$(list_configured_sockets "$STATE") || exit
  other_sockets=$(list_configured_sockets "$1") || exit
  for socket in $(list_wanted_sockets); do
    if has_line "$own_sockets" "$socket" || ! has_line "$other_sockets" "$socket"; then continue; fi
    environment=$(print_environment_of "$1") || exit
    holder="the cluster $token"
    if [ -n "$environment" ]; then holder="environment $environment"; fi
    holder=$(print_printable "${1##*/dockernet-etcd-} of $holder") || exit
    refuse "port ${socket#*:} belongs to the etcd member $holder; choose another port"
  done
}

# Prints each ADDRESS:PORT on which this member is to listen.
list_wanted_sockets() {
  printf '%s\n' "${ADDRESS:?}:${CLIENT_PORT:?}" "127.0.0.1:$CLIENT_PORT" "$ADDRESS:${PEER_PORT:?}"
  [ -z "${METRICS_PORT-}" ] || echo "$ADDRESS:$METRICS_PORT"
}

# list_configured_sockets FOLDER: prints each ADDRESS:PORT on which the member in FOLDER listens
# when it runs. The unit comes first, because a rollback does not restore the file `arguments`.
list_configured_sockets() {
  local command_line
  command_line=$(print_file_if_present "${UNIT_FILE%/*}/${1##*/}.service") || return
  [ -n "$command_line" ] || command_line=$(print_file_if_present "$1/arguments") || return
  echo "$command_line" | awk '{
    for (word = 1; word < NF; word++) {
      if ($word !~ /^--listen-(peer|client|metrics)-urls$/) continue
      urls = $(word + 1)
      gsub(/https?:\/\//, "", urls)
      gsub(/,/, "\n", urls)
      print urls
    }
  }'
}

# print_environment_of FOLDER: prints the member's owner mark, or else the stack that has declared
# the member. Prints nothing if an earlier release has made the member without an owner.
print_environment_of() {
  local environment
  environment=$(print_file_if_present "$1/owner") || return
  [ -n "$environment" ] || environment=$(print_file_if_present "$1/stack") || return
  print_printable "$environment"
}

has_own_token() {
  local folder token
  [ -n "${TOKEN?}" ] || return 1
  for folder in "$STATE" "$PRIVATE"; do
    token=$(print_file_if_present "$folder/token") || exit
    if has_line "$token" "$TOKEN"; then return 0; fi
  done
  return 1
}

# Refuses if the data or the systemd unit with this member's name belongs to another cluster or to
# an unknown owner. Such data and units are never changed or deleted.
check_claim() {
  local conflict
  conflict=$(print_claim_conflict) || exit
  [ -z "$conflict" ] || refuse "$conflict"
}

# Succeeds, with a warning, where check_claim refuses. Without a TOKEN, no member counts as foreign.
is_foreign_member() {
  local conflict
  conflict=$(print_claim_conflict) || exit
  if [ -z "${TOKEN-}" ] || [ -z "$conflict" ]; then return 1; fi
  echo "$SUBJECT: $conflict" >&2
}

# Prints why the data or the unit with this member's name is not this cluster's, or else nothing.
# Fails if a token cannot be read, because that token must not count as another cluster's.
print_claim_conflict() {
  local folder unit_owner token has_token=no
  for folder in "$STATE" "$PRIVATE"; do
    if [ -e "$folder/token" ]; then
      token=$(cat "$folder/token") || return
      if [ "$token" != "${TOKEN-}" ]; then
        print_cluster_conflict "$folder" "$token"
        return
      fi
      has_token=yes
    elif [ -e "$folder/data" ]; then
      echo "$folder/data exists and was not made by this environment; move it away if nothing needs it"
      return
    fi
  done
  if [ "$has_token" = yes ] || [ ! -e "$UNIT_FILE" ]; then return 0; fi
  unit_owner=$(print_file_owner "$UNIT_FILE") || return
  if [ "$unit_owner" != "${OWNER:--}" ]; then
    echo "$UNIT_FILE exists and was not made by this environment; remove it, or choose another name"
  fi
}

# print_cluster_conflict FOLDER TOKEN: says that FOLDER holds the data of the cluster TOKEN. The
# owner mark may even match, if a stack with the same name exists in another Pulumi backend.
print_cluster_conflict() {
  local owner token
  owner=$(print_environment_of "$1") || return
  token=$(print_printable "$2") || return
  echo "$1 has the data of the cluster $token${owner:+ of environment $owner}, which is not in this state; use other hosts or member names, or destroy it from the stack and backend that made it"
}
