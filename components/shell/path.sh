# shellcheck shell=sh
# Completes PATH: that of sudo may lack /usr/local, as on Enterprise Linux, and that of a login the programs for root. The host's own
# order comes first. A script may include this file more than once.
SYSTEM_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/snap/bin
export PATH="${PATH%":$SYSTEM_PATH"}:$SYSTEM_PATH"
