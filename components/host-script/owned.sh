# shellcheck shell=sh
# Helper functions for a script's verb `owned`, which lists this host's objects of the kind that the
# script creates, such as etcd members. Each line has the object's kind, name and owner mark
# (project/stack), separated by tabs. Objects without an owner mark are skipped. If the parts of an
# object, such as its unit file and its data, have different owner marks, the line lists all of the
# marks, and so matches no environment.

# found KIND NAME MARK: prints the line for one object, unless the owner mark is empty.
found() { [ -z "$3" ] || printf '%s\t%s\t%s\n' "$1" "$2" "$3"; }

# owner_line FILE: prints the owner mark from the file's "Owner:" comment, or `-` if there is none.
# owner_file FOLDER: prints the owner mark from the file FOLDER/owner, or `-` if there is none.
owner_line() { sed -n 's/^# Owner: //p' "$1" 2>/dev/null | grep . || echo -; }
owner_file() { grep . "$1/owner" 2>/dev/null || echo -; }

# agreed: joins the distinct owner marks on standard input into one comma-separated line.
agreed() { sort -u | paste -sd , -; }
