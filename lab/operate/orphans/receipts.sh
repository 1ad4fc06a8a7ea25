# shellcheck source-path=lab/operate/orphans
# Removes the receipts (receipt.sh) that an environment's scripts have left in one folder of this
# host. In addition to the verbs of verbs.sh, the verb `owned` lists the folders with receipts, once
# for each owner (see owned.sh), and takes no variables.
#
# Variables:
#   NAME   the folder
#   OWNER  the owner mark (project/stack)
. ../../../components/host/library/owned.sh

# is_own_receipt FILE: fails for the receipt of another user, and for a pattern without a match.
is_own_receipt() {
  # shellcheck disable=SC3067 # dash, bash and BusyBox have -O
  [ -O "$1" ]
}

# print_receipt_owner FILE
print_receipt_owner() { print_mark_in "$1" 's/^[^ ]* //p'; }

# print_owners_in FOLDER
print_owners_in() {
  local file
  for file in "$1"/dockernet-*.begun; do
    is_own_receipt "$file" || continue
    print_receipt_owner "$file" || return
  done
}

# print_folder FOLDER
print_folder() {
  local owners owner
  owners=$(print_owners_in "$1") || exit
  owners=$(echo "$owners" | sort -u) || exit
  echo "$owners" | while read -r owner; do
    print_owned_object receipts "$1" "$owner"
  done
}

check() { :; }
up() { :; }

down() {
  local file owner
  for file in "${NAME:?}"/dockernet-*.begun; do
    is_own_receipt "$file" || continue
    owner=$(print_receipt_owner "$file")
    # The file with the owner mark goes last, so that an interrupted removal can be repeated.
    if [ "$owner" = "${OWNER:?}" ]; then rm -f "${file%.begun}.result" "$file"; fi
  done
}

owned() {
  print_folder /run
  print_folder /run/lock
  print_folder /tmp
}
