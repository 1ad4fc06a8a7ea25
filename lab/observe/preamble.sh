# shellcheck shell=sh
# Precedes every script that the lab command runs over SSH (overSsh.ts).
# shellcheck source=components/host-script/path.sh
. ../../components/host-script/path.sh
# shellcheck source=components/host-script/frame.sh
. ../../components/host-script/frame.sh
