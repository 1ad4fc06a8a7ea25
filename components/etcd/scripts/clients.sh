# shellcheck source-path=components/etcd/scripts
# Keeps the users and roles of an etcd cluster as the argument `clients` declares them.
#
# Variables:
#   NAME, CLIENT_URL  the name and the client URL of this host's member
#   ACCESS            as in rights.sh
#   TOKEN             not read; a new token makes Pulumi run this script for the new cluster
#   SLOWNESS          as in common.sh
. ../../host/library/prelude.sh
. ./rights.sh
. ./restoring.sh

SUBJECT=etcd
cluster_urls=${CLIENT_URL:?}

check() {
  as_root
  check_no_restore
}

up() {
  read_etcdctl_api
  keep_rights
  echo "the clients have their declared rights"
}

holds() {
  local changes names
  as_root
  read_etcdctl_api
  changes=$(list_rights_changes) || exit
  [ -n "$changes" ] || return 0
  if has_line "$changes" "- auth enable"; then drifted "the authentication is off"; fi
  names=$(echo "$changes" | awk '!seen[$1]++ { printf "%s%s", (NR > 1 ? ", " : ""), $1 }')
  drifted "the rights of $names differ from the argument clients"
}

down() { :; }

# Prints the fact `user` for each user, and then the fact `authentication`.
list_admitted() {
  local users authentication
  users=$(ask_auth user list) || exit
  authentication=$(print_authentication) || exit
  echo "$users" | sed 's/^/user /' || exit
  echo "authentication $authentication"
}
