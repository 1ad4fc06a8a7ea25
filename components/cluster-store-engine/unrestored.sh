# shellcheck shell=sh
# What the engine says at a start if it lists endpoints whose network namespaces are gone, after a crash. It then attaches no
# container to such a network. It removes only the first of these endpoints, and fails on the others at every start (see launch.sh).

# shellcheck source=components/host-script/journal.sh
. ../host-script/journal.sh

UNRESTORED="Failure during overlay endpoints restore"
# Exists from such a start until the next.
UNRESTORED_MARK=/run/dockernet-unrestored

# is_unrestored TEXT: whether it says so there
is_unrestored() { case $1 in *"$UNRESTORED"*) ;; *) return 1 ;; esac }

# Succeeds if the running engine has said so. It must then be restarted.
mark_if_unrestored() {
  is_unrestored "$(print_engine_log)" && : >"$UNRESTORED_MARK"
}

# How often it has said so in the last five minutes
unrestored_starts() { journalctl -u docker.service --since -5min -o cat | grep -c "$UNRESTORED"; }
