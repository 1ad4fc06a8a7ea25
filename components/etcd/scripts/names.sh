# The common names (CN) of the cluster's own certificates. args/clients.ts reserves these names.

# All members share this name. Members accept peer connections only from certificates with this CN,
# so a client certificate cannot be used to act as a peer.
# shellcheck disable=SC2034 # used by the including scripts
MEMBER_CN=etcd-member
# The name in the output clientCertificate, which Docker's engines use.
# shellcheck disable=SC2034 # used by the including scripts
CLIENT_CN=etcd-client
