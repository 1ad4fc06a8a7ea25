# shellcheck shell=sh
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
# The records in $home, of which 1.1.0 wrote only the first:
#   manifest   the SHA-256 of the content that was last copied, and the path, for each file
#   found      the files that were here before dockernet, with the same content
#   wanted     the files of the last update
#   mounts     the lines of MOUNTS, including the mounts that earlier updates had
#   folders    the folders that dockernet has created in FOLDER
: "${PROJECT:?}" "${FOLDER=}" "${MOUNTS=}" "${HOST_DATA=}" "${FILES=}" "${EMPTY_FOLDERS=}"
if [ "$(id -u)" -eq 0 ]; then base=/var/lib; else base=${HOME:?}/.local/share; fi
home=$base/dockernet/compose/$PROJECT
managed=$home/files
copies=${FOLDER:-$managed}
if [ -n "$FOLDER" ]; then home=$home@$(echo "$FOLDER" | cksum | cut -d ' ' -f 1); fi
newline='
'

stored() { if [ -e "$home/$1" ]; then cat "$home/$1"; fi; }

# has_line LINES LINE
has_line() { case $newline$1$newline in *"$newline$2$newline"*) ;; *) return 1 ;; esac }

# is_within FOLDERS PATH: succeeds if PATH is one of the lines of FOLDERS, or lies below one.
is_within() {
  ancestor=$2
  until has_line "$1" "$ancestor"; do
    case $ancestor in
    .) return 1 ;;
    */*) ancestor=${ancestor%/*} ;;
    *) ancestor=. ;;
    esac
  done
}

# is_missing ABSOLUTE_PATH: fails if the path exists, and also if a folder above the path keeps this
# user from telling.
is_missing() {
  nearest=$1
  while [ ! -e "${nearest:-/}" ] && [ ! -L "$nearest" ]; do nearest=${nearest%/*}; done
  [ "$nearest" != "$1" ] && [ -x "${nearest:-/}" ]
}

is_empty_folder() { [ -d "$1" ] && entry=$(find "$1/." ! -name . -print -quit 2>/dev/null) && [ -z "$entry" ]; }

# is_absent ABSOLUTE_PATH: an empty folder counts as absent, because the engine creates an empty
# folder in place of a missing mount source.
is_absent() { is_missing "$1" || is_empty_folder "$1"; }

# is_plain_path PATH: succeeds if PATH leads only through real folders, and is no symlink. A
# container may have created a symlink to any place on this host, so symlinks are never followed.
is_plain_path() {
  at=$copies
  rest=$1/
  while [ -n "$rest" ]; do
    at=$at/${rest%%/*}
    rest=${rest#*/}
    if [ -L "$at" ] || { [ -n "$rest" ] && [ -e "$at" ] && [ ! -d "$at" ]; }; then return 1; fi
  done
}

# state_of PATH: prints the SHA-256 of a regular file, otherwise `missing` or `other`.
state_of() {
  if ! is_plain_path "$1"; then
    echo other
  elif is_absent "$copies/$1"; then
    echo missing
  elif [ -s "$copies/$1-wal" ] || [ -s "$copies/$1-journal" ]; then
    # An SQLite database with pending changes counts as modified.
    echo other
  elif [ -f "$copies/$1" ] && sum=$(sha256sum 2>/dev/null <"$copies/$1"); then
    echo "${sum%% *}"
  else
    echo other
  fi
}

# lost_mounts: prints each mounted path whose copies have all disappeared from this host. If only
# some files are missing from a folder, those files are assumed to be deleted on purpose.
lost_mounts() {
  echo "$MOUNTS" | while read -r _ _ mount; do
    if [ -z "$mount" ] || ! is_absent "$copies/$mount"; then continue; fi
    while read -r _ path; do
      if is_within "$mount" "${path:-.}" && has_line "$wanted" "${path:-.}"; then
        echo "$mount"
        break
      fi
    done <<LINES
$manifest
LINES
  done
}

# read_records: sets the variables that the functions below need.
read_records() {
  wanted=$(echo "$FILES" | cut -d ' ' -f 3-)
  manifest=$(stored manifest)
  found_files=$(stored found)
  former_mounts=$(stored mounts)
  # A path stays writable after its service has left, until that service mounts the path read-only.
  mounts=$({
    echo "$MOUNTS"
    echo "$former_mounts" | while read -r access mount; do
      has_line "$MOUNTS" "ro $mount" || echo "$access $mount"
    done
  } | awk 'NF && !seen[$0]++')
  writable=$(echo "$mounts" | sed -n 's/^rw [^ ]* //p')$newline$HOST_DATA
  read_only=$(echo "$mounts" | sed -n 's/^ro [^ ]* //p')
  lost_paths=$(lost_mounts)
  # Forget the files of lost mounts, so that these files are copied again, and the host's own files.
  manifest=$(echo "$manifest" | while read -r copied path; do
    [ -z "$path" ] || is_within "$lost_paths$newline$HOST_DATA" "$path" || echo "$copied $path"
  done)
}

# is_mirrored PATH: succeeds if services can only read PATH, so that PATH holds no data.
is_mirrored() { is_within "$read_only" "$1" && ! is_within "$writable" "$1"; }

# action_for SHA256 PATH: prints what to do with a file whose hash in the project is SHA256: `same`
# (the host's file is up to date), `keep` (only the host's file has changed), `write` or `conflict`.
action_for() {
  state=$(state_of "$2")
  if [ "$state" = "$1" ]; then
    echo same
  elif has_line "$manifest" "$1 $2"; then
    echo keep
  elif [ "$state" = missing ]; then
    echo write
  elif ! has_line "$manifest" "$state $2"; then
    echo conflict
  elif has_line "$found_files" "$2" && ! is_mirrored "$2"; then
    echo conflict
  else
    echo write
  fi
}

# changed_files: prints the action and the path of each file that is new or changed in the project.
changed_files() {
  echo "$FILES" | while read -r digest _ path; do
    if [ -z "$path" ] || has_line "$manifest" "$digest $path"; then continue; fi
    echo "$(action_for "$digest" "$path") $path"
  done
}

# dropped_files: prints `remove` or `retain`, and the line of the manifest, for each file that this
# host has and the project no longer has.
dropped_files() {
  echo "$manifest" | while read -r copied path; do
    if [ -z "$path" ] || has_line "$wanted" "$path"; then continue; fi
    state=$(state_of "$path")
    if [ "$state" = "$copied" ] && is_mirrored "$path" && ! has_line "$found_files" "$path"; then
      echo "remove $copied $path"
    elif [ "$state" != missing ]; then
      echo "retain $copied $path"
    fi
  done
}
