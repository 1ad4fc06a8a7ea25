# shellcheck shell=sh
# Keeps copies, on the engine's host, of the files that a Compose project mounts. Prints an id and
# the folder of the copies. The id changes when lost copies are restored.
#
# Variables: those of manifest.sh and owners.sh, and
#   CONTENTS   one line per line of FILES, with the file's content in Base64
# shellcheck source=components/host-script/prelude.sh
. ../../../host-script/prelude.sh
# shellcheck source=components/host-script/engineObjects.sh
. ../../../host-script/engineObjects.sh
# shellcheck source=components/compose/declare/copies/manifest.sh
. ./manifest.sh
# shellcheck source=components/compose/declare/copies/owners.sh
. ./owners.sh

SUBJECT="files of $PROJECT"

refuse_conflict() { refuse "$copies/$1 has changed on this host during the update. Run the update again"; }

check() {
  require_program sha256sum coreutils
  read_records
  conflict=$(changed_files | sed -n 's/^conflict //p' | sed -n 1p)
  [ -z "$conflict" ] || refuse_conflict "$conflict"
}

# shellcheck disable=SC3067 # dash, bash and BusyBox have -O
belongs_to_login() { [ -O "$1" ]; }

# make_folders PATH: creates a folder and its parents. In FOLDER, a folder that exists already keeps
# its owner.
make_folders() {
  case $1 in
  .) ;;
  */*) make_folders "${1%/*}" ;;
  *) make_folders . ;;
  esac
  if has_line "${made-}" "$1"; then return; fi
  made=${made-}$newline$1
  if is_missing "$copies/$1"; then
    choose_owner "$1" 755
    mkdir -p "$copies/$1"
    echo "$1" >>"$home/folders"
    give_to_owner "$copies/$1"
  elif [ -d "$copies/$1" ] && belongs_to_login "$copies/$1" && is_our_folder "$1"; then
    choose_owner "$1" 755
    give_to_owner "$copies/$1"
  fi
}

is_our_folder() { [ -z "$FOLDER" ] || has_line "$(stored folders)" "$1"; }

# set_permissions MODE PATH FILE: applies MODE to FILE, which is or becomes the copy at PATH. A file
# is never opened to other users if a service or an administrator may have made the file private.
set_permissions() {
  if is_mirrored "$2" && ! has_line "$found_files" "$2"; then
    chmod "$1" "$3"
  else
    case $1 in 7??) chmod a+x "$3" ;; *) chmod a-x "$3" ;; esac
    case $1 in ?00) chmod go= "$3" ;; esac
  fi
  if belongs_to_login "$3" && ! has_line "$found_files" "$2"; then
    choose_owner "$2" "$1"
    give_to_owner "$3"
  fi
}

# write_copy MODE PATH BASE64: prepares the copy in the private folder, then moves it into place.
write_copy() {
  make_folders "$(dirname -- "$2")"
  rm -f "$home/new"
  if [ -f "$copies/$2" ]; then
    # The new content keeps the owner and the permissions of the file that it replaces.
    cp -p "$copies/$2" "$home/new"
    chmod u+w "$home/new"
  elif has_line "$found_files" "$2"; then
    found_files=$(echo "$found_files" | grep -Fvx -- "$2" || :)
  fi
  echo "$3" | base64 -d >"$home/new"
  set_permissions "$1" "$2" "$home/new"
  if [ -d "$copies/$2" ]; then rmdir "$copies/$2"; fi
  mv -f "$home/new" "$copies/$2"
}

# keep_copy MODE PATH: handles a file that has the right content already.
keep_copy() {
  if has_line "$found_files" "$2"; then
    return
  elif [ -n "$FOLDER" ] && ! has_line "$known_files" "$2"; then
    found_files=$found_files$newline$2
  elif belongs_to_login "$copies/$2" || [ "$(id -u)" -eq 0 ]; then
    make_folders "$(dirname -- "$2")"
    set_permissions "$1" "$2" "$copies/$2"
  fi
}

# remove_dropped_files: prints the manifest's lines for the files that stay.
remove_dropped_files() {
  dropped_files | while read -r action copied path; do
    if [ "$action" = remove ]; then rm -f -- "$copies/$path"; else echo "$copied $path"; fi
  done
}

up() {
  mkdir -p "$home"
  # Every user in a container may read the copies in the managed folder. Their private parent keeps
  # out the host's other users.
  chmod 700 "$home"
  read_owners
  echo "$mounts" >"$home/mounts"
  if [ ! -s "$home/id" ] || [ -n "$lost_paths" ]; then od -An -N8 -tx1 /dev/urandom | tr -d ' ' >"$home/id"; fi
  remove_dropped_files >"$home/manifest.new"

  known_files=$(echo "$manifest" | cut -c 66-)
  echo "${CONTENTS-}" >"$home/contents"
  while read -r digest mode path && read -r content <&3; do
    [ -n "$path" ] || continue
    case $(action_for "$digest" "$path") in
    write) write_copy "$mode" "$path" "$content" ;;
    same) keep_copy "$mode" "$path" ;;
    conflict) refuse_conflict "$path" ;;
    esac
    echo "$digest $path"
  done 3<"$home/contents" >>"$home/manifest.new" <<LINES
$FILES
LINES
  echo "$EMPTY_FOLDERS" | while read -r path; do
    if [ -n "$path" ] && is_plain_path "$path"; then make_folders "$path"; fi
  done

  echo "$found_files" >"$home/found"
  echo "$wanted" >"$home/wanted"
  mv "$home/manifest.new" "$home/manifest"
  rm "$home/contents"
  echo "$(cat "$home/id") $copies"
}

holds() {
  [ -e "$home/manifest" ] || lost "$home/manifest is missing"
  read_records
  [ -z "$lost_paths" ] || lost "$copies/${lost_paths%%"$newline"*} is missing or empty"
}

# remove_empty_folders: an empty folder inside a writable mount is data too. PostgreSQL, for
# example, does not start without its empty folders.
remove_empty_folders() {
  {
    stored folders
    # 1.1.0 kept no list of its folders, so derive them from its files and mounts.
    if [ -z "$FOLDER" ]; then
      { echo "$manifest" | cut -c 66- && echo "$read_only$newline$writable"; } |
        awk '{ do print; while (sub("/[^/]*$", "")) }'
    fi
  } | sort -ru | while read -r path; do
    if [ "${path:-.}" = . ] || [ ! -d "$copies/$path" ] || ! is_plain_path "$path"; then continue; fi
    is_within "$writable" "$(dirname -- "$path")" || rmdir "$copies/$path" 2>/dev/null || :
  done
  if is_our_folder .; then rmdir "$copies" 2>/dev/null || :; fi
}

down() {
  [ -d "$home" ] || return 0
  FILES=
  read_records
  remove_dropped_files >"$home/manifest.new"
  mv "$home/manifest.new" "$home/manifest"
  remove_empty_folders
  rm -f "$home/id" "$home/new" "$home/contents" "$home/passwd"
  if [ -e "$copies" ]; then echo "$SUBJECT: the host's data stays in $copies" >&2; fi
  # The next up needs the records to recognise the copies that have stayed.
  if [ -s "$home/manifest" ] || [ -e "$home/files" ]; then return; fi
  rm -f "$home/manifest" "$home/found" "$home/wanted" "$home/mounts" "$home/folders"
  rmdir "$home"
  rmdir "$base/dockernet/compose" "$base/dockernet" 2>/dev/null || :
}
