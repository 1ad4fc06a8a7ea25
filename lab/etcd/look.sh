# shellcheck source-path=lab/etcd
# The verbs of restore.sh that only read the running member.
. ./replace.sh
. ./scratch.sh
. ../../components/etcd/scripts/rights.sh

look() {
  [ -n "$(flag initial-cluster-token)" ] || refuse "it has no unit and no arguments on this host; create it with pulumi up"
  refuse_if_data unmounted unreadable read-only
  echo "version $(version)"
  echo "token $(flag initial-cluster-token)"
  echo "free $(print_free_bytes)"
  echo "complaint $(print_recent_complaint)"
  if serves_v2; then echo "v2 yes"; fi
  if can_move_revision; then echo "moves yes"; fi
  restore_state=$(print_restore_state)
  echo "restore $restore_state"
  print_written
  [ "$(print_file_if_present "$RESTORE_NOTE")" != "${BACKUP:?}" ] || find "$RESTORE_NOTE" -printf 'withdrawn %T@\n'
  if ! runs; then
    print_stored_authentication
    printf 'quorum no\nkeys\nunlisted\n'
    return
  fi
  echo "running yes"
  quorum_fact=$(print_quorum_fact)
  echo "$quorum_fact"
  if [ "$quorum_fact" = "quorum yes" ]; then
    authentication=$(cluster_urls=$OWN_MEMBER print_authentication)
    echo "authentication $authentication"
  else
    print_stored_authentication
  fi
  list_keys "$OWN_MEMBER" local
}

print_written() {
  local written
  written=$(find "$DATA/member/wal/" -name '*.wal' -printf '%T@\n' 2>/dev/null | sort -n | tail -n 1)
  [ -z "$written" ] || echo "written $written"
}

# Without a quorum, etcd answers no question about its authentication. In its database, the value 1
# follows the key authEnabled. A freed page may still have a former value, which errs on the safe side.
print_stored_authentication() {
  local exit_code=0
  [ -e "$DATA/member/snap/db" ] || return 0
  grep -qzaF "$(printf 'authEnabled\001')" "$DATA/member/snap/db" || exit_code=$?
  [ "$exit_code" -le 1 ] || refuse "cannot tell whether the authentication is on"
  [ "$exit_code" -eq 1 ] || echo "authentication on"
}

users() {
  local changes
  changes=$(cluster_urls=$OWN_MEMBER list_copying_changes)
  echo "$changes" | sed 's/^/change /'
}

networks() {
  local answer
  answer=$(run_curl "$LONG_SEC" "$OWN_MEMBER/v2/keys/docker?recursive=true&quorum=true")
  echo "networks $answer"
}
