# shellcheck source-path=components/host/key
# Writes a private SSH key to a file that only the file's owner can read.
#
# Variables:
#   FILE                   path of the key file
#   KEY                    the private key. If KEY is unset, down removes the file whatever it
#                          contains
#   PULUMI_COMMAND_STDOUT  previous output of up: the key's checksum, then the folders that were
#                          created for the file
. ../library/prelude.sh

SUBJECT="SSH key in the file ${FILE:?}"
case $FILE in /*) ;; *) FILE=./$FILE ;; esac
NEW=$FILE.dockernet

recorded() { printf '%s\n' "${PULUMI_COMMAND_STDOUT-}"; }
key_sum() { printf '%s' "${KEY:?}" | cksum; }
exists() { [ -e "$FILE" ] || [ -L "$FILE" ]; }

# Succeeds if the key file contains the private key in KEY, or the previous key that this script
# wrote.
ours() {
  sum=$(cksum 2>/dev/null <"$FILE") || return
  [ "$sum" = "$(key_sum)" ] || [ "$sum" = "$(recorded | head -n 1)" ]
}

check() {
  if exists && ! ours; then refuse "it exists already and was not written by this stack; it was left unchanged: use another file, or move it away"; fi
}

# missing FOLDER: prints FOLDER and its parent folders as far as they do not exist, innermost first.
missing() {
  [ -d "$1" ] || {
    echo "$1"
    missing "$(dirname "$1")"
  }
}

# Replaces the key file atomically, because another program's ssh may be reading the file.
up() {
  umask 077
  folder=$(dirname "$FILE")
  made=$(missing "$folder")
  # Earlier releases did not record which folders they created, and always removed the key's folder.
  # So treat that folder as created by this script.
  if [ "${VERB-}" = update ] && [ -z "$(recorded)" ]; then made=$folder; fi
  mkdir -p "$folder"
  if ! { printf '%s' "$KEY" >"$NEW" && mv -f "$NEW" "$FILE"; }; then
    rm -f "$NEW"
    refuse "it cannot be written"
  fi
  key_sum
  folders
}

holds() {
  check
  exists || drifted "the file is missing"
}

# Prints the folders that this run or an earlier run created for the key file, innermost first.
folders() {
  {
    recorded | sed 1d
    echo "${made-}"
  } | sort -ru | sed '/^$/d'
}

down() {
  if [ -z "${KEY-}" ]; then made=$(dirname "$FILE"); fi
  if exists && { [ -z "${KEY-}" ] || ours; }; then rm -f "$FILE"; fi
  rm -f "$NEW"
  folders | while read -r folder; do rmdir "$folder" 2>/dev/null || :; done
}
