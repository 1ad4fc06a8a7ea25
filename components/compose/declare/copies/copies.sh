# shellcheck source-path=components/compose/declare/copies
# Keeps copies, on the engine's host, of the files that a Compose project mounts. Prints an id and
# the folder of the copies. The id changes when lost copies are restored.
#
# Variables: those of manifest.sh and owners.sh, and
#   CONTENTS   one line per line of FILES, with the file's content in Base64
. ../../../host/library/prelude.sh
. ../../../host/library/engineObjects.sh
. ./manifest.sh
. ./owners.sh

SUBJECT="files of $PROJECT"

check() {
  local changes conflicts
  require_program sha256sum coreutils
  read_records # Sets manifest, mounts, lost_paths and the other variables of manifest.sh.
  changes=$(list_changed_files) || exit
  conflicts=$(echo "$changes" | sed -n 's/^conflict //p') || exit
  [ -z "$conflicts" ] || refuse_conflict "${conflicts%%"$NEWLINE"*}"
}

up() {
  local id
  mkdir -p "$RECORDS"
  # Every user in a container may read the copies in the managed folder. Their private parent keeps
  # out the host's other users.
  chmod 700 "$RECORDS"
  read_mount_owners # Finds the users that the services run as.
  echo "$mounts" >"$RECORDS/mounts"
  if [ ! -s "$RECORDS/id" ] || [ -n "$lost_paths" ]; then write_new_id; fi
  remove_dropped_files >"$RECORDS/manifest.new"
  copy_files >>"$RECORDS/manifest.new"
  make_empty_folders
  echo "$preexisting_files" >"$RECORDS/found"
  echo "$wanted_files" >"$RECORDS/wanted"
  mv "$RECORDS/manifest.new" "$RECORDS/manifest"
  rm "$RECORDS/contents"
  id=$(cat "$RECORDS/id") || exit
  echo "$id $COPIES"
}

holds() {
  [ -e "$RECORDS/manifest" ] || lost "$RECORDS/manifest is missing"
  read_records
  [ -z "$lost_paths" ] || lost "$COPIES/${lost_paths%%"$NEWLINE"*} is missing or empty"
}

down() {
  [ -d "$RECORDS" ] || return 0
  FILES= # Every file now counts as dropped from the project.
  read_records
  remove_dropped_files >"$RECORDS/manifest.new"
  mv "$RECORDS/manifest.new" "$RECORDS/manifest"
  remove_empty_folders
  rm -f "$RECORDS/id" "$RECORDS/new" "$RECORDS/contents" "$RECORDS/passwd"
  if [ -e "$COPIES" ]; then echo "$SUBJECT: the host's data stays in $COPIES" >&2; fi
  # The next up needs the records to recognise the copies that have stayed.
  if [ -s "$RECORDS/manifest" ] || [ -e "$RECORDS/files" ]; then return; fi
  remove_records
}

refuse_conflict() {
  refuse "$COPIES/$1 has changed on this host during the update. Run the update again"
}

write_new_id() {
  local random_bytes
  random_bytes=$(od -An -N8 -tx1 /dev/urandom) || exit
  echo "$random_bytes" | tr -d ' ' >"$RECORDS/id"
}

# Prints the manifest's lines for the dropped files that stay.
remove_dropped_files() {
  local dropped_files action copied_digest path
  dropped_files=$(list_dropped_files) || exit
  echo "$dropped_files" | while read -r action copied_digest path; do
    case $action in
    remove) rm -f -- "$COPIES/$path" ;;
    retain) echo "$copied_digest $path" ;;
    esac
  done
}

# Brings the copy of each file in FILES up to date, and prints the manifest's lines for these files.
copy_files() {
  local digest mode path content action
  recorded_files=$(echo "$manifest" | cut -c 66-) || exit # keep_copy reads this list.
  echo "${CONTENTS-}" >"$RECORDS/contents"
  while read -r digest mode path && read -r content <&3; do
    [ -n "$path" ] || continue
    action=$(print_action "$digest" "$path") || exit
    case $action in
    write) write_copy "$mode" "$path" "$content" ;;
    same) keep_copy "$mode" "$path" ;;
    conflict) refuse_conflict "$path" ;;
    esac
    echo "$digest $path"
  done 3<"$RECORDS/contents" <<LINES
$FILES
LINES
}

# write_copy MODE PATH BASE64: prepares the copy in the private folder, then moves it into place.
write_copy() {
  local mode="$1" path="$2" content="$3" draft="$RECORDS/new"
  make_parent_folders "$path"
  rm -f "$draft"
  if [ -f "$COPIES/$path" ]; then
    # The new content keeps the owner and the permissions of the file that it replaces.
    cp -p "$COPIES/$path" "$draft"
    chmod u+w "$draft"
  elif is_preexisting "$path"; then
    preexisting_files=$(select_lines "$preexisting_files" -Fvx -e "$path") || exit
  fi
  echo "$content" | base64 -d >"$draft"
  set_permissions "$mode" "$path" "$draft"
  if [ -d "$COPIES/$path" ]; then rmdir "$COPIES/$path"; fi
  mv -f "$draft" "$COPIES/$path"
}

# keep_copy MODE PATH: handles a file that has the right content already.
keep_copy() {
  local mode="$1" path="$2"
  if is_preexisting "$path"; then return; fi
  if [ -n "$FOLDER" ] && ! has_line "$recorded_files" "$path"; then
    preexisting_files=$preexisting_files$NEWLINE$path
  elif is_owned_by_login "$COPIES/$path" || [ "$LOGIN_UID" -eq 0 ]; then
    make_parent_folders "$path"
    set_permissions "$mode" "$path" "$COPIES/$path"
  fi
}

# set_permissions MODE PATH FILE: applies MODE to FILE, which is or becomes the copy at PATH. A file
# is never opened to other users if a service or an administrator may have made the file private.
set_permissions() {
  local mode="$1" path="$2" file="$3"
  if is_mirrored "$path" && ! is_preexisting "$path"; then
    chmod "$mode" "$file"
  else
    case $mode in
    7??) chmod a+x "$file" ;;
    *) chmod a-x "$file" ;;
    esac
    case $mode in ?00) chmod go= "$file" ;; esac
  fi
  if is_owned_by_login "$file" && ! is_preexisting "$path"; then
    read_copy_owner "$path" "$mode"
    give_to_user "$copy_owner" "$file"
  fi
}

# shellcheck disable=SC3067 # dash, bash and BusyBox have -O
is_owned_by_login() { [ -O "$1" ]; }

make_empty_folders() {
  local path
  echo "$EMPTY_FOLDERS" | while read -r path; do
    if [ -n "$path" ] && is_plain_path "$path"; then make_folders "$path"; fi
  done
}

# make_parent_folders PATH
make_parent_folders() {
  case $1 in
  */*) make_folders "${1%/*}" ;;
  *) make_folders . ;;
  esac
}

handled_folders=

# make_folders PATH: creates a folder and its parents, once per run. In FOLDER, a folder that exists
# already keeps its owner.
make_folders() {
  local path="$1" folder="$COPIES/$1"
  [ "$path" = . ] || make_parent_folders "$path"
  if has_line "$handled_folders" "$path"; then return; fi
  handled_folders=$handled_folders$NEWLINE$path
  if is_missing "$folder"; then
    read_copy_owner "$path" 755
    mkdir -p "$folder"
    echo "$path" >>"$RECORDS/folders"
    give_to_user "$copy_owner" "$folder"
  elif [ -d "$folder" ] && is_owned_by_login "$folder" && is_our_folder "$path"; then
    read_copy_owner "$path" 755
    give_to_user "$copy_owner" "$folder"
  fi
}

# is_our_folder PATH
is_our_folder() {
  local created_folders
  [ -n "$FOLDER" ] || return 0
  created_folders=$(print_record folders) || exit
  has_line "$created_folders" "$1"
}

# rmdir fails for a folder that has content, which then stays.
remove_empty_folders() {
  local paths path parent
  paths=$(list_our_folders) || exit
  paths=$(echo "$paths" | sort -ru) || exit # A folder comes before its parent.
  echo "$paths" | while read -r path; do
    if [ "${path:-.}" = . ] || [ ! -d "$COPIES/$path" ]; then continue; fi
    is_plain_path "$path" || continue
    parent=$(dirname -- "$path") || exit
    # An empty folder inside a writable mount is data too. PostgreSQL, for example, does not start
    # without its empty folders.
    if is_within "$writable_paths" "$parent"; then continue; fi
    rmdir "$COPIES/$path" 2>/dev/null || :
  done
  if is_our_folder .; then rmdir "$COPIES" 2>/dev/null || :; fi
}

list_our_folders() {
  local files
  print_record folders || return
  [ -z "$FOLDER" ] || return 0
  # 1.1.0 kept no list of its folders, so derive them from its files and mounts.
  files=$(echo "$manifest" | cut -c 66-) || return
  echo "$files$NEWLINE$read_only_paths$NEWLINE$writable_paths" |
    awk '{ do print; while (sub("/[^/]*$", "")) }'
}

remove_records() {
  local record
  for record in manifest found wanted mounts folders; do rm -f "$RECORDS/$record"; done
  rmdir "$RECORDS"
  # These folders stay while other projects use them.
  rmdir "$DATA_HOME/dockernet/compose" "$DATA_HOME/dockernet" 2>/dev/null || :
}
