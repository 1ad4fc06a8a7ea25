# shellcheck shell=sh
# Copies of the files that a Compose project mounts. A copy that has changed on this host is data:
# it is never overwritten or deleted. Variables: PROJECT; MOUNTS, the mounted paths; FILES, lines of
# a SHA-256, a mode and a path; CONTENTS, a line of Base64 for each line of FILES. Paths are
# relative to the project's folder. Prints an id that changes when lost copies are restored, and the
# folder.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../host-script/engineObjects.sh

SUBJECT="files of ${PROJECT:?}"
if [ "$(id -u)" -eq 0 ]; then base=/var/lib; else base=${HOME:?}/.local/share; fi
home=$base/dockernet/compose/$PROJECT
copies=$home/files
# Lines of a SHA-256 and a path: what was last copied to each path.
manifest=$home/manifest

# state_of PATH: prints the SHA-256 of a regular file, `missing`, or `other`. A container may have
# made a symlink, which is never followed.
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
    # SQLite has changes of this file in its journal.
    echo other
  elif [ -f "$at" ] && sum=$(sha256sum 2>/dev/null <"$at"); then
    echo "${sum%% *}"
  else
    echo other
  fi
}

# The engine creates an empty folder in place of a mounted path that is missing.
is_absent() { [ ! -e "$1" ] || { [ -d "$1" ] && entries=$(ls -A "$1") && [ -z "$entries" ]; }; }

recorded() { if [ -e "$manifest" ]; then cat "$manifest"; fi; }

# under MOUNT 0|1: filters lines of the manifest for paths outside (0) or inside (1) of a mounted
# path.
under() {
  MOUNT=$1 awk -v wanted="$2" '{ path = substr($0, 66) "/" }
    (ENVIRON["MOUNT"] == "." || index(path, ENVIRON["MOUNT"] "/") == 1) == wanted'
}

# Prints the mounted paths that have lost all of their copies. A single file that is missing from a
# folder was deleted on purpose.
lost_mounts() {
  echo "${MOUNTS:?}" | while read -r mount; do
    if is_absent "$copies/$mount" && [ -n "$(recorded | under "$mount" 1)" ]; then echo "$mount"; fi
  done
}

# Prints the manifest without the lost paths, so that their files count as new.
still_recorded() {
  lines=$(recorded)
  while read -r mount; do
    if [ -n "$mount" ]; then lines=$(echo "$lines" | under "$mount" 0); fi
  done <<LOST
$(lost_mounts)
LOST
  echo "$lines"
}

# action_for SHA256 PATH: prints `same`, `keep`, `write` or `conflict`. Reads the variable last,
# which has the manifest.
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

# The folder depends on the user. Another user would start the services without their data.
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

# remove_unwanted WANTED: deletes the unchanged copies that are not among these lines of paths.
# Prints the manifest's lines for the changed ones.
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

# write_copy MODE PATH BASE64
write_copy() {
  echo "$3" | base64 -d >"$home/new"
  chmod "$1" "$home/new"
  if [ -d "$copies/$2" ]; then rmdir "$copies/$2"; fi
  mkdir -p "$(dirname "$copies/$2")"
  mv "$home/new" "$copies/$2"
}

up() {
  mkdir -p "$copies"
  # The copies are readable for every user of a container. This folder keeps the users of the host
  # out.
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
  # A container may have made folders that this user cannot read or remove.
  find "$copies" -depth -type d -empty -delete 2>/dev/null || :
  if [ -e "$copies" ]; then
    echo "$SUBJECT: the files that have changed on this host stay in $copies" >&2
  else
    rm "$manifest"
    rmdir "$home"
    rmdir "$base/dockernet/compose" "$base/dockernet" 2>/dev/null || :
  fi
}
