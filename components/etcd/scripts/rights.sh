# shellcheck source-path=components/etcd/scripts
# Reads and changes the users and roles of etcd's v3 API, at cluster_urls (cluster.sh). Each user
# that dockernet manages has a role of its own, which has the user's prefixes and marks the user.
#
# A CHANGE is one line: the name of the user that the change concerns, or "-", and then the words
# for etcdctl. The words may also be `grant` or `revoke`, a role and a permission.
#
# Variable:
#   ACCESS  the declared rights, in these lines:
#             full USER                      the user has the role root
#             limited USER                   the user has only the permissions below
#             permission USER TYPE KEY END   a range of keys, with its bounds in base64
#             revoked USER                   the user must not exist
. ./cluster.sh
. ./names.sh

OWN_ROLE_PREFIX=dockernet-
# One zero byte in base64, which stands for the least key, and for a range without an end.
UNBOUNDED=AA==

# ask_auth ARGUMENT...: prints etcdctl's output without its log, or refuses with the error.
ask_auth() {
  local output
  output=$(run_etcdctl "$cluster_urls" 5 "$@") ||
    refuse "etcdctl $1 $2 has failed: $(print_etcdctl_reason "$output")"
  select_lines "$output" -v '^{"level"'
}

# Prints on or off. etcd 3.4 lacks `auth status`, and shows the state when a login fails.
print_authentication() {
  local output
  output=$(run_etcdctl "$cluster_urls" 5 auth status) || :
  if contains "$output" USAGE:; then
    output=$(run_etcdctl "$cluster_urls" 5 --user nobody:none get "$TOKEN_KEY") || :
  fi
  case $output in
  *"Status: true"* | *"authentication failed"*) echo on ;;
  *"Status: false"* | *"authentication is not enabled"*) echo off ;;
  *) refuse "cannot tell whether the authentication is on: $(print_etcdctl_reason "$output")" ;;
  esac
}

# print_roles_of USER: prints the names, separated by spaces.
print_roles_of() {
  local output
  output=$(ask_auth user get -- "$1") || return
  echo "$output" | sed -n 's/^Roles: *//p'
}

# list_permissions ROLE: prints "TYPE KEY END" for each permission. A single key has the END "-".
list_permissions() {
  local output
  output=$(ask_auth role get -w json -- "$1") || return
  output=$(echo "$output" | tr '{' '\n') || return
  echo "$output" | awk '
    function field(name) {
      if (!match($0, "\"" name "\":\"?[^\",}]*")) return ""
      value = substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
      sub(/^"/, "", value)
      return value
    }
    /"key":/ {
      split("read write readwrite", types)
      end = field("range_end")
      print types[field("permType") + 1], field("key"), (end == "" ? "-" : end)
    }'
}

# list_declared KIND: prints the rest of each line of ACCESS that begins with KIND.
list_declared() { echo "$ACCESS" | sed -n "s/^$1 //p"; }

# Prints the CHANGEs that bring etcd in line with ACCESS. The authentication goes on last, when
# everyone has their rights, and never goes off.
list_rights_changes() {
  local authentication all_users all_roles names name enables=no
  authentication=$(print_authentication) || return
  all_users=$(ask_auth user list) || return
  all_roles=$(ask_auth role list) || return
  if [ "$authentication" = off ] && matches "$ACCESS" '^(limited|revoked) '; then enables=yes; fi
  names=$(list_declared revoked) || return
  for name in $names; do list_revoking_changes "$name"; done
  names=$(list_declared limited) || return
  for name in $names; do list_user_changes "$name" "" || return; done
  names=$(list_declared full) || return
  for name in $names; do
    if is_managed_user "$name"; then list_user_changes "$name" root || return; fi
  done
  [ "$enables" = no ] || echo "- auth enable"
}

# list_revoking_changes USER
list_revoking_changes() {
  if has_line "$all_users" "$1"; then echo "$1 user delete $1"; fi
  if has_line "$all_roles" "$OWN_ROLE_PREFIX$1"; then echo "$1 role delete $OWN_ROLE_PREFIX$1"; fi
}

# is_managed_user USER: whoever has turned the authentication on by hand has decided what a user
# without prefixes may do. So such a user gets all rights only from dockernet's own authentication.
is_managed_user() {
  if [ "$enables" = yes ] || has_line "$all_roles" "$OWN_ROLE_PREFIX$1"; then return 0; fi
  has_line "$all_roles" "$OWN_ROLE_PREFIX$MEMBER_CN" && ! has_line "$all_users" "$1"
}

# list_user_changes USER OTHER_ROLE: the user gets its own role, and OTHER_ROLE unless that is
# empty. New rights come before old rights go, so that a running client is never locked out.
list_user_changes() {
  local own_role="$OWN_ROLE_PREFIX$1" roles='' role
  list_role_changes "$1" "$own_role" || return
  if has_line "$all_users" "$1"; then
    roles=$(print_roles_of "$1") || return
  else
    echo "$1 user add $1 --no-password"
  fi
  for role in $own_role $2; do
    has_word "$roles" "$role" || echo "$1 user grant-role $1 $role"
  done
  [ -z "$2" ] || return 0
  for role in $roles; do
    [ "$role" = "$own_role" ] || echo "$1 user revoke-role $1 $role"
  done
}

# list_role_changes USER ROLE: granting a range again changes its type.
list_role_changes() {
  local wanted present='' type range
  wanted=$(list_declared "permission $1") || return
  if has_line "$all_roles" "$2"; then
    present=$(list_permissions "$2") || return
  else
    echo "$1 role add $2"
  fi
  echo "$wanted" | while read -r type range; do
    [ -z "$type" ] || has_line "$present" "$type $range" || echo "$1 grant $2 $type $range"
  done
  echo "$present" | while read -r type range; do
    [ -z "$type" ] || contains "$wanted$NEWLINE" " $range$NEWLINE" || echo "$1 revoke $2 $type $range"
  done
}

# Prints the CHANGEs that give another cluster all users and roles of this cluster, without
# passwords, which etcd does not tell.
list_copying_changes() {
  local names name roles role permissions permission
  names=$(ask_auth role list) || return
  for name in $names; do
    [ "$name" != root ] || continue
    permissions=$(list_permissions "$name") || return
    echo "- role add $name"
    echo "$permissions" | while read -r permission; do
      [ -z "$permission" ] || echo "- grant $name $permission"
    done
  done
  names=$(ask_auth user list) || return
  for name in $names; do
    roles=$(print_roles_of "$name") || return
    echo "$name user add $name --no-password"
    for role in $roles; do echo "$name user grant-role $name $role"; done
  done
}

# apply_rights_changes CHANGES
apply_rights_changes() {
  local words output
  [ -n "$1" ] || return 0
  echo "$1" | while read -r _ words; do
    # shellcheck disable=SC2086 # one word an argument
    output=$(set -f && apply_rights_change $words) || contains "$output" "name already exists" ||
      refuse "etcdctl $words has failed: $(print_etcdctl_reason "$output")"
  done
}

apply_rights_change() {
  case $1 in
  grant) change_permission "$4" "$5" grant-permission "$2" "$3" ;;
  revoke) change_permission "$4" "$5" revoke-permission "$2" ;;
  *) run_etcdctl "$cluster_urls" 5 "$@" ;;
  esac
}

# change_permission KEY END COMMAND ARGUMENT...: KEY and END are as list_permissions prints them.
# The dot keeps the shell from dropping a line break at the end of a key.
change_permission() {
  local key=. end_in_base64="$2" command="$3" end
  [ "$1" = "$UNBOUNDED" ] || key=$(echo "$1" | base64 -d && echo .) || return
  shift 3
  set -- -- "$@" "${key%.}"
  case $end_in_base64 in
  -) ;;
  "$UNBOUNDED") set -- --from-key "$@" ;;
  *)
    end=$(echo "$end_in_base64" | base64 -d && echo .) || return
    set -- "$@" "${end%.}"
    ;;
  esac
  run_etcdctl "$cluster_urls" 5 role "$command" "$@"
}

keep_rights() {
  local changes
  changes=$(list_rights_changes) || exit
  apply_rights_changes "$changes" || exit
}
