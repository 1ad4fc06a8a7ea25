# Prevents a restart of this host's Docker engine while a script is using the engine. Scripts take a
# shared lock, and a restart takes the same lock exclusively (see engineRestart.sh).
# The lock is taken on the folder /run, which every user can open.

# The code that takes the lock is text, so that a script can also run the code on another host.
ENGINE_IN_USE='if command -v flock >/dev/null; then exec 9</run; flock --shared 9; fi'

# Holds the shared lock until this shell and its child processes have exited.
block_engine_restarts() { eval "$ENGINE_IN_USE"; }
