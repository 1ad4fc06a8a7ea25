# Helper functions for a script's verb `owned`, which lists this host's objects of the kind that the
# script creates, such as etcd members. Each line has the object's kind, name and owner mark
# (project/stack), separated by tabs. Objects without an owner mark are skipped. If the parts of an
# object, such as its unit file and its data, have different owner marks, the line lists all of the
# marks, and so matches no environment.

# print_owned_object KIND NAME MARK: prints the object's line, unless the owner mark is empty.
print_owned_object() { [ -z "$3" ] || printf '%s\t%s\t%s\n' "$1" "$2" "$3"; }

# print_file_owner FILE: prints the owner mark from the file's "Owner:" comment.
print_file_owner() { print_mark_in "$1" 's/^# Owner: \(.\)/\1/p'; }

# print_folder_owner FOLDER: prints the owner mark from the file FOLDER/owner.
print_folder_owner() { print_mark_in "$1/owner" '/./p'; }

# print_mark_in FILE SED_SCRIPT: prints `-` if there is no such file, or no mark in the file. Fails
# if the file cannot be read.
print_mark_in() {
  local mark=
  if [ -e "$1" ]; then mark=$(sed -n "$2" "$1") || return; fi
  echo "${mark:--}"
}

# join_owner_marks MARKS: joins the distinct lines of MARKS with commas.
join_owner_marks() {
  local distinct_marks
  distinct_marks=$(echo "$1" | sort -u) || return
  echo "$distinct_marks" | paste -sd , -
}
