# shellcheck shell=sh
# Prints the token that distinguishes an etcd cluster from all other clusters. The token is
# generated once on the workstation and kept in the Pulumi state, so it survives the loss of the
# members' hosts.
#
# Variables:
#   PREFIX                 prefix of the token
#   FORMER                 token to reuse if dockernet's first release created the cluster; may be
#                          empty
#   PULUMI_COMMAND_STDOUT  previous output of up, whose token is reused

check() { :; }

up() {
  printf '%s\n' "${PULUMI_COMMAND_STDOUT:-}" "${FORMER-}" | grep -Ex -m 1 "${PREFIX:?}-[0-9a-f]{12}" ||
    echo "$PREFIX-$(od -An -N6 -tx1 /dev/urandom | tr -d ' \n')"
}

down() { :; }
