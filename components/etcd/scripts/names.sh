# Defines the common name (CN) that all member certificates share. Members accept peer connections
# only from certificates with this CN, so a client certificate cannot be used to act as a peer.

# shellcheck disable=SC2034 # used by the including scripts
MEMBER_CN=etcd-member
