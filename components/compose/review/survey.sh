# shellcheck source-path=components/compose/review
# Prints, as lines of a word and a path, which paths of this host are missing or empty, and what
# copies.sh would do here. Changes nothing.
#
# Variables: those of manifest.sh, and
#   PATHS   the paths to inspect, one per line; absolute, or relative to the managed folder
set -eu
. ../declare/copies/manifest.sh

while IFS= read -r path; do
  case $path in
  /*) ;;
  .) path=$MANAGED_FOLDER ;;
  *) path=$MANAGED_FOLDER/$path ;;
  esac
  if is_missing "$path"; then
    echo "missing $path"
  elif is_empty_folder "$path"; then
    echo "empty $path"
  fi
done <<LINES
${PATHS:?}
LINES

if [ -n "$MOUNTS" ]; then
  read_records
  list_changed_files
  last_wanted=$(print_record wanted)
  dropped_files=$(list_dropped_files)
  echo "$dropped_files" | while read -r action _ path; do
    [ -n "$action" ] || continue
    # A retained file stays in the manifest, but is reported only by the update that drops the file.
    if [ "$action" = remove ] || [ ! -e "$RECORDS/wanted" ] || has_line "$last_wanted" "$path"; then
      echo "$action $path"
    fi
  done
fi
echo "managed $MANAGED_FOLDER"
