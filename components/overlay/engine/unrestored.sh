# shellcheck source-path=components/overlay/engine
# Detects that the Docker engine has failed to restore its overlay endpoints. That happens after a
# crash, when the engine still lists endpoints whose network namespaces are gone. The engine then
# attaches no container to those networks. It removes only the first of these endpoints, and fails
# on the others at every start, until launch.sh has made it drop them all.
. ../../host/library/journal.sh
. ../../host/library/text.sh

UNRESTORED_MESSAGE="Failure during overlay endpoints restore"
# This file exists from such a start until the next, and tells launch.sh to drop the endpoints.
UNRESTORED_MARK=/run/dockernet-unrestored

# Creates UNRESTORED_MARK and succeeds if the running engine has logged the failure. The caller must
# then restart the engine. A log that cannot be read is no reason for a restart.
mark_if_unrestored() {
  local engine_log
  engine_log=$(print_engine_log) || :
  contains "$engine_log" "$UNRESTORED_MESSAGE" || return 1
  : >"$UNRESTORED_MARK"
}
