#!/bin/sh
# colleague.sh FOLDER UID GROUP COMMAND...: runs a command as a simulated user (see colleague.ts).
# Run the script as root in a private mount namespace, so that the user's account and the hidden
# programs do not affect the rest of the machine.
#
# Variables:
#   PACKAGES  the node_modules folder to mount into the user's clone
#   CLI       the folder that contains the Pulumi CLI
#   MISSING   the programs to hide from the user
set -eu
folder=$1 uid=$2 group=$3
shift 3

# ssh refuses to run for a user who has no entry in /etc/passwd.
mount --bind "$folder/passwd" /etc/passwd
mount --bind "${PACKAGES:?}" node_modules
mount --bind "${CLI:?}" "$folder/cli"
# Hide each program by mounting /dev/null over it. Changing PATH is not enough, because the
# project's scripts append the standard folders to PATH.
for program in ${MISSING:?}; do
  for place in /usr/local/bin /usr/local/sbin /usr/bin /usr/sbin /bin /sbin; do
    [ ! -f "$place/$program" ] || mount --bind /dev/null "$place/$program"
  done
done

umask 002
exec setpriv --reuid "$uid" --regid "$uid" --groups "$group" --no-new-privs --pdeathsig TERM "$@"
