# shellcheck source-path=components/etcd/scripts
# Prints the token that distinguishes an etcd cluster from all other clusters. The token is
# generated once on the workstation and kept in the Pulumi state, so it survives the loss of the
# members' hosts.
#
# Variables:
#   PREFIX                 prefix of the token
#   FORMER                 token to reuse if dockernet's first release created the cluster; may be
#                          empty
#   PULUMI_COMMAND_STDOUT  previous output of up, whose token is reused
. ../../host/library/text.sh
. ./random.sh

check() { :; }

# A new token replaces the cluster with an empty one, so a failed search for the old token exits.
up() {
  local earlier_tokens="${PULUMI_COMMAND_STDOUT:-}$NEWLINE${FORMER-}"
  local token suffix
  token=$(select_lines "$earlier_tokens" -Ex -m 1 -e "${PREFIX:?}-[0-9a-f]{12}") || exit
  if [ -z "$token" ]; then
    suffix=$(print_random_hex 6) || exit
    token=$PREFIX-$suffix
  fi
  echo "$token"
}

down() { :; }
