#!/bin/sh
# colleague.sh FOLDER UID GROUP COMMAND...: runs a command as a colleague (colleague.ts). Needs root
# and a mount namespace of its own, so that the machine gets no account and keeps its programs.
# Variables: PACKAGES, a folder node_modules; CLI, the folder of the Pulumi CLI; MISSING, the
# programs that the colleague does not have.
set -eu
folder=$1 uid=$2 group=$3
shift 3

# ssh refuses a user without an account.
mount --bind "$folder/passwd" /etc/passwd
mount --bind "${PACKAGES:?}" node_modules
mount --bind "${CLI:?}" "$folder/cli"
# Another PATH would not do: scripts append the usual folders.
for program in ${MISSING:?}; do
  for place in /usr/local/bin /usr/local/sbin /usr/bin /usr/sbin /bin /sbin; do
    [ ! -f "$place/$program" ] || mount --bind /dev/null "$place/$program"
  done
done

umask 002
exec setpriv --reuid "$uid" --regid "$uid" --groups "$group" --no-new-privs --pdeathsig TERM "$@"
