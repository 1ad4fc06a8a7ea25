# shellcheck shell=sh
# Prevents a restart of this host's Docker engine while a script is using the engine. Scripts take a
# shared lock, and a restart takes the same lock exclusively (see engineRestart.sh).
# The lock is taken on the folder /run, which every user can open.

# Shell code that takes the shared lock that blocks a restart of the Docker engine. The lock is held
# until the shell and its child processes have exited.
# shellcheck disable=SC2034 # used by the including script
ENGINE_IN_USE='if command -v flock >/dev/null; then exec 9</run; flock --shared 9; fi'
