# shellcheck source-path=components/host/guard
# Describes the systemd unit that runs restore.sh.
. ../library/restoreUnit.sh

UNIT=dockernet-guard.service
UNIT_DESCRIPTION="Close the ports of Docker's cluster to other machines"
UNIT_FOLDER=${STATE:?}
