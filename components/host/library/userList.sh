# shellcheck source-path=components/host/library
# Keeps the file $STATE/users, which lists the stacks that share an object on this host, each as
# project/stack. The last of these stacks removes the object. The caller holds a lock.
. ./text.sh

# add_user MARK
add_user() {
  drop_user "$1"
  echo "$1" >>"${STATE:?}/users"
}

# drop_user MARK
drop_user() {
  local users
  [ -n "$1" ] || return 0
  users=$(list_users) || exit
  has_line "$users" "$1" || return 0
  select_lines "$users" -Fvx -e "$1" -e '' >"$STATE/users.new"
  mv "$STATE/users.new" "$STATE/users"
}

list_users() { print_file_if_present "${STATE:?}/users"; }
