# shellcheck shell=sh
# Keeps this host's Docker engine from being restarted while a script uses it: scripts share a lock,
# which a restart has alone (restart.sh of the cluster store). Its file is a folder that every user
# can open.

# A shell that runs this command has the lock until it ends, with the processes that it starts.
# shellcheck disable=SC2034 # used by the including script
ENGINE_IN_USE='if command -v flock >/dev/null; then exec 9</run; flock --shared 9; fi'
