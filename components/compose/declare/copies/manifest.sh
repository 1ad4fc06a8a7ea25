# shellcheck source-path=components/compose/declare/copies
# Decides what to do with each file that a Compose project copies to this host. These functions only
# read: the preview prints their decisions (review/survey.sh), and copies.sh carries them out.
#
# Variables (all paths are relative to the project's folder):
#   PROJECT         the name of the Compose project
#   FOLDER          the project's folder on this host; empty for the folder that dockernet manages
#   MOUNTS          one line per mount, with `ro` or `rw`, the service and the path
#   HOST_DATA       the paths that are the host's own, one per line
#   FILES           one line per file, with the file's SHA-256, mode and path
#   EMPTY_FOLDERS   the folders without files, one per line
#
# The records in the folder RECORDS, of which 1.1.0 wrote only the first:
#   manifest   the SHA-256 of the content that was last copied, and the path, for each file
#   found      the files that were here before dockernet, with the same content
#   wanted     the files of the last update
#   mounts     the lines of MOUNTS, including the mounts that earlier updates had
#   folders    the folders that dockernet has created in FOLDER
. ../../../host/library/text.sh

: "${PROJECT:?}" "${FOLDER=}" "${MOUNTS=}" "${HOST_DATA=}" "${FILES=}" "${EMPTY_FOLDERS=}"

LOGIN_UID=$(id -u) || exit
if [ "$LOGIN_UID" -eq 0 ]; then
  DATA_HOME=/var/lib
else
  DATA_HOME=${HOME:?}/.local/share
fi
RECORDS=$DATA_HOME/dockernet/compose/$PROJECT
MANAGED_FOLDER=$RECORDS/files
COPIES=${FOLDER:-$MANAGED_FOLDER}
if [ -n "$FOLDER" ]; then
  FOLDER_SUM=$(echo "$FOLDER" | cksum) || exit
  RECORDS=$RECORDS@${FOLDER_SUM%% *}
fi

# Sets the variables that the functions below need, each with one item per line:
#   wanted_files       the paths in FILES
#   preexisting_files  the record `found`
#   mounts             the new content of the record `mounts`
#   writable_paths     the paths that may hold data
#   read_only_paths    the paths that a service mounts read-only
#   lost_paths         the mounted paths whose copies have all disappeared
#   manifest           the record `manifest`, without the files that are lost or the host's own
read_records() {
  local recorded_manifest
  wanted_files=$(echo "$FILES" | cut -d ' ' -f 3-) || exit
  preexisting_files=$(print_record found) || exit
  mounts=$(list_mounts) || exit
  writable_paths=$(echo "$mounts" | sed -n 's/^rw [^ ]* //p') || exit
  writable_paths=$writable_paths$NEWLINE$HOST_DATA
  read_only_paths=$(echo "$mounts" | sed -n 's/^ro [^ ]* //p') || exit
  recorded_manifest=$(print_record manifest) || exit
  lost_paths=$(list_lost_mounts "$recorded_manifest") || exit
  # The files of lost mounts are forgotten, so that these files are copied again.
  manifest=$(print_manifest_without "$recorded_manifest" "$lost_paths$NEWLINE$HOST_DATA") || exit
}

# Prints the action and the path of each file that is new or changed in the project.
list_changed_files() {
  local digest path action
  echo "$FILES" | while read -r digest _ path; do
    if [ -z "$path" ] || has_line "$manifest" "$digest $path"; then continue; fi
    action=$(print_action "$digest" "$path") || exit
    echo "$action $path"
  done
}

# Prints `remove` or `retain`, and the line of the manifest, for each file that this host has and
# the project no longer has.
list_dropped_files() {
  local copied_digest path state
  echo "$manifest" | while read -r copied_digest path; do
    if [ -z "$path" ] || has_line "$wanted_files" "$path"; then continue; fi
    state=$(print_copy_state "$path") || exit
    if [ "$state" = "$copied_digest" ] && is_mirrored "$path" && ! is_preexisting "$path"; then
      echo "remove $copied_digest $path"
    elif [ "$state" != missing ]; then
      echo "retain $copied_digest $path"
    fi
  done
}

# print_action SHA256 PATH: prints what to do with a file whose hash in the project is SHA256:
# `same` (the host's file is up to date), `keep` (only the host's file has changed), `write` or
# `conflict`.
print_action() {
  local digest="$1" path="$2" state
  state=$(print_copy_state "$path") || exit
  if [ "$state" = "$digest" ]; then
    echo same
  elif has_line "$manifest" "$digest $path"; then
    echo keep
  elif [ "$state" = missing ]; then
    echo write
  elif ! has_line "$manifest" "$state $path"; then
    echo conflict
  elif is_preexisting "$path" && ! is_mirrored "$path"; then
    echo conflict
  else
    echo write
  fi
}

# print_record NAME
print_record() { print_file_if_present "$RECORDS/$1"; }

# Prints the lines of MOUNTS and the mounts of earlier updates. So a path stays writable after its
# service has left, until that service mounts the path read-only.
list_mounts() {
  local former_mounts access service_and_path
  former_mounts=$(print_record mounts) || exit
  {
    echo "$MOUNTS"
    echo "$former_mounts" | while read -r access service_and_path; do
      has_line "$MOUNTS" "ro $service_and_path" || echo "$access $service_and_path"
    done
  } | awk 'NF && !seen[$0]++'
}

# list_lost_mounts MANIFEST: prints each mounted path whose copies have all disappeared from this
# host. If only some files are missing from a folder, those files are assumed to be deleted on
# purpose.
list_lost_mounts() {
  local mount
  echo "$MOUNTS" | while read -r _ _ mount; do
    if [ -z "$mount" ] || ! is_absent "$COPIES/$mount"; then continue; fi
    if has_wanted_copy "$1" "$mount"; then echo "$mount"; fi
  done
}

# has_wanted_copy MANIFEST MOUNT: succeeds if MANIFEST lists a file of the mount that the project
# still has.
has_wanted_copy() {
  local path
  while read -r _ path; do
    if is_within "$2" "${path:-.}" && has_line "$wanted_files" "${path:-.}"; then return; fi
  done <<LINES
$1
LINES
  return 1
}

# print_manifest_without MANIFEST FOLDERS
print_manifest_without() {
  local copied_digest path
  echo "$1" | while read -r copied_digest path; do
    if [ -z "$path" ] || is_within "$2" "$path"; then continue; fi
    echo "$copied_digest $path"
  done
}

# print_copy_state PATH: prints the SHA-256 of a regular file, otherwise `missing` or `other`. A
# file that cannot be read counts as `other`, so that it is neither overwritten nor removed.
print_copy_state() {
  local copy="$COPIES/$1" sum_and_name
  if ! is_plain_path "$1"; then
    echo other
  elif is_absent "$copy"; then
    echo missing
  elif [ -s "$copy-wal" ] || [ -s "$copy-journal" ]; then
    # An SQLite database with pending changes counts as modified.
    echo other
  elif [ -f "$copy" ] && sum_and_name=$(sha256sum 2>/dev/null <"$copy"); then
    echo "${sum_and_name%% *}"
  else
    echo other
  fi
}

# is_mirrored PATH: succeeds if services can only read PATH, so that PATH holds no data.
is_mirrored() { is_within "$read_only_paths" "$1" && ! is_within "$writable_paths" "$1"; }

# is_preexisting PATH: succeeds if the file was on this host before dockernet.
is_preexisting() { has_line "$preexisting_files" "$1"; }

# is_within FOLDERS PATH: succeeds if PATH is one of the lines of FOLDERS, or lies below one.
is_within() {
  local ancestor="$2"
  until has_line "$1" "$ancestor"; do
    case $ancestor in
    .) return 1 ;;
    */*) ancestor=${ancestor%/*} ;;
    *) ancestor=. ;;
    esac
  done
}

# is_plain_path PATH: succeeds if PATH leads only through real folders, and is no symlink. A
# container may have created a symlink to any place on this host, so symlinks are never followed.
is_plain_path() {
  local visited="$COPIES" rest="$1/"
  while [ -n "$rest" ]; do
    visited=$visited/${rest%%/*}
    rest=${rest#*/}
    if [ -L "$visited" ]; then return 1; fi
    if [ -n "$rest" ] && [ -e "$visited" ] && [ ! -d "$visited" ]; then return 1; fi
  done
}

# is_absent ABSOLUTE_PATH: an empty folder counts as absent, because the engine creates an empty
# folder in place of a missing mount source.
is_absent() { is_missing "$1" || is_empty_folder "$1"; }

# is_missing ABSOLUTE_PATH: fails if the path exists, and also if a folder above the path keeps this
# user from telling.
is_missing() {
  local nearest="$1"
  while [ ! -e "${nearest:-/}" ] && [ ! -L "$nearest" ]; do nearest=${nearest%/*}; done
  [ "$nearest" != "$1" ] && [ -x "${nearest:-/}" ]
}

# is_empty_folder ABSOLUTE_PATH: false also for a folder that this user cannot list.
is_empty_folder() {
  local first_entry
  [ -d "$1" ] || return 1
  first_entry=$(find "$1/." ! -name . -print -quit 2>/dev/null) || return 1
  [ -z "$first_entry" ]
}
