# shellcheck shell=sh
# Keeps copies, on the engine's host, of the files that a Compose project mounts. A copy that was
# modified on the host counts as data, and is never overwritten or deleted. Prints an id and the
# folder of the copies. The id changes when lost copies are restored.
#
# Variables (all paths are relative to the project's folder):
#   PROJECT   the name of the Compose project
#   MOUNTS    the mounted paths, one per line
#   FILES     one line per file, with the file's SHA-256, mode and path
#   CONTENTS  one line per line of FILES, with the file's content in Base64
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="files of ${PROJECT:?}"
if [ "$(id -u)" -eq 0 ]; then base=/var/lib; else base=${HOME:?}/.local/share; fi
home=$base/dockernet/compose/$PROJECT
copies=$home/files
# The manifest lists the Compose project's files that were copied to this host. Each line has the
# SHA-256 of the content that was last copied, and the file's path.
manifest=$home/manifest

# state_of PATH: prints the SHA-256 of the copy at PATH if the copy is a regular file, otherwise
# `missing` or `other`. A container may have created a symlink in the path, and symlinks are never
# followed.
state_of() {
  at=$copies
  rest=$1/
  while [ -n "$rest" ]; do
    at=$at/${rest%%/*}
    rest=${rest#*/}
    if [ -L "$at" ] || { [ -n "$rest" ] && [ -e "$at" ] && [ ! -d "$at" ]; }; then
      echo other
      return
    fi
  done
  if is_absent "$at"; then
    echo missing
  elif [ -s "$at-wal" ] || [ -s "$at-journal" ]; then
    # A non-empty -wal or -journal file means that the copied file is an SQLite database with
    # pending changes, so treat the copy as modified.
    echo other
  elif [ -f "$at" ] && sum=$(sha256sum 2>/dev/null <"$at"); then
    echo "${sum%% *}"
  else
    echo other
  fi
}

# is_absent PATH: succeeds if PATH is missing or is an empty folder. The engine creates an empty
# folder in place of a missing mount source.
is_absent() { [ ! -e "$1" ] || { [ -d "$1" ] && entries=$(ls -A "$1") && [ -z "$entries" ]; }; }

recorded() { if [ -e "$manifest" ]; then cat "$manifest"; fi; }

# under MOUNT 0|1: reads lines of the manifest of copied files from standard input, and prints the
# lines whose path is outside (0) or inside (1) the mounted path MOUNT.
under() {
  MOUNT=$1 awk -v wanted="$2" '{ path = substr($0, 66) "/" }
    (ENVIRON["MOUNT"] == "." || index(path, ENVIRON["MOUNT"] "/") == 1) == wanted'
}

# lost_mounts: prints each bind-mounted path of the Compose project whose copied files have all
# disappeared from this host. If only some files are missing from a mounted folder, those files are
# assumed to be deleted on purpose.
lost_mounts() {
  echo "${MOUNTS:?}" | while read -r mount; do
    if is_absent "$copies/$mount" && [ -n "$(recorded | under "$mount" 1)" ]; then echo "$mount"; fi
  done
}

# still_recorded: prints the manifest of copied files, leaving out each mounted path whose files
# have all disappeared from this host, so that those files count as new and are copied again.
still_recorded() {
  lines=$(recorded)
  while read -r mount; do
    if [ -n "$mount" ]; then lines=$(echo "$lines" | under "$mount" 0); fi
  done <<LOST
$(lost_mounts)
LOST
  echo "$lines"
}

# action_for SHA256 PATH: prints what to do with the host's copy of a Compose project's file, whose
# hash on the workstation is SHA256: `same` (the copy is up to date), `keep` (only the copy
# changed), `write` (copy the file) or `conflict` (both changed). Expects the manifest of the files
# that were last copied in the variable `last`.
action_for() {
  copied=$(echo "$last" | WANTED=$2 awk 'substr($0, 66) == ENVIRON["WANTED"] { print $1 }')
  state=$(state_of "$2")
  if [ "$state" = "$1" ]; then
    echo same
  elif [ "$copied" = "$1" ]; then
    echo keep
  elif [ "$state" = missing ] || [ "$state" = "$copied" ]; then
    echo write
  else
    echo conflict
  fi
}

# refuse_other_folder: fails if the Compose project's containers mount copied files from a different
# folder than this run would copy to. That folder depends on the SSH user, so a different user would
# start the services without their data.
refuse_other_folder() {
  engine_says ps --all --quiet --filter "label=com.docker.compose.project=$PROJECT"
  [ -n "${found?}" ] || return 0
  # shellcheck disable=SC2086 # a word for each id
  engine_says container inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' $found
  other=$(echo "$found" | grep -F "/dockernet/compose/$PROJECT/files" | grep -Fv "$copies" | head -n 1)
  [ -z "$other" ] || refuse "the project's containers mount $other, and the user $(id -un) would use $copies. Log in as before: with the same user, and with or without sudo"
}

check() {
  require_program sha256sum coreutils
  refuse_other_folder
  last=$(still_recorded)
  echo "${FILES-}" | while read -r digest _ path; do
    [ -z "$path" ] || [ "$(action_for "$digest" "$path")" != conflict ] ||
      refuse "$path has changed both on this host and in your project, so nothing was copied. To keep the host's file, undo your change or remove your file. To use your file, move the host's file away: $copies/$path"
  done
}

# remove_unwanted WANTED: deletes the files that were copied to this host and are no longer listed
# in WANTED (one path per line). A copy that was modified on the host is kept, and its line for the
# manifest of copied files is printed.
remove_unwanted() {
  echo "$last" | while read -r copied path; do
    if [ -z "$path" ] || echo "$1" | grep -Fqx -- "$path"; then continue; fi
    case $(state_of "$path") in
    "$copied") rm -- "$copies/$path" ;;
    missing) ;;
    *) echo "$copied $path" ;;
    esac
  done
}

# write_copy MODE PATH BASE64: decodes BASE64 into a temporary file, then moves that file into place
# as the copy at PATH.
write_copy() {
  echo "$3" | base64 -d >"$home/new"
  chmod "$1" "$home/new"
  if [ -d "$copies/$2" ]; then rmdir "$copies/$2"; fi
  mkdir -p "$(dirname "$copies/$2")"
  mv "$home/new" "$copies/$2"
}

up() {
  mkdir -p "$copies"
  # The copied project files must be readable by every user inside a container. Make their parent
  # folder private, so that other users of the host cannot read the files.
  chmod 700 "$home"
  if [ ! -s "$home/id" ] || [ -n "$(lost_mounts)" ]; then od -An -N8 -tx1 /dev/urandom | tr -d ' ' >"$home/id"; fi
  last=$(still_recorded)
  remove_unwanted "$(echo "${FILES-}" | cut -d ' ' -f 3-)" >"$manifest.new"
  echo "${CONTENTS-}" >"$home/contents"
  echo "${FILES-}" | while read -r digest mode path && read -r content <&3; do
    [ -n "$path" ] || continue
    case $(action_for "$digest" "$path") in
    write) write_copy "$mode" "$path" "$content" ;;
    same) if [ "$mode" = 755 ]; then chmod a+x "$copies/$path"; else chmod a-x "$copies/$path"; fi ;;
    conflict) refuse "$path has changed on this host while the files were copied; run the update again" ;;
    esac
    echo "$digest $path"
  done 3<"$home/contents" >>"$manifest.new"
  mv "$manifest.new" "$manifest"
  rm "$home/contents"
  echo "$(cat "$home/id") $copies"
}

holds() {
  [ -e "$manifest" ] || lost "$copies is missing"
  mounts=$(lost_mounts)
  [ -z "$mounts" ] || lost "$copies/$(echo "$mounts" | head -n 1) is missing or empty"
}

down() {
  [ -d "$home" ] || return 0
  last=$(recorded)
  remove_unwanted "" >"$manifest.new"
  mv "$manifest.new" "$manifest"
  rm -f "$home/id" "$home/new" "$home/contents"
  # Ignore errors while deleting the empty folders, because a container may have created folders
  # that the SSH user cannot read or remove.
  find "$copies" -depth -type d -empty -delete 2>/dev/null || :
  if [ -e "$copies" ]; then
    echo "$SUBJECT: the files that have changed on this host stay in $copies" >&2
  else
    rm "$manifest"
    rmdir "$home"
    rmdir "$base/dockernet/compose" "$base/dockernet" 2>/dev/null || :
  fi
}
