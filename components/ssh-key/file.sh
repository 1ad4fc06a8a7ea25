# shellcheck shell=sh
# A private key in a file that only its owner may read. Variables: FILE; KEY, without which down
# removes the file whatever is in it; PULUMI_COMMAND_STDOUT, the previous output of up: the checksum
# of the key, then the folders that were made for it.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh

SUBJECT="SSH key in the file ${FILE:?}"
case $FILE in /*) ;; *) FILE=./$FILE ;; esac
NEW=$FILE.dockernet

recorded() { printf '%s\n' "${PULUMI_COMMAND_STDOUT-}"; }
key_sum() { printf '%s' "${KEY:?}" | cksum; }
exists() { [ -e "$FILE" ] || [ -L "$FILE" ]; }

# Whether the file has this key, or the one that this key replaces.
ours() {
  sum=$(cksum 2>/dev/null <"$FILE") || return
  [ "$sum" = "$(key_sum)" ] || [ "$sum" = "$(recorded | head -n 1)" ]
}

check() {
  if exists && ! ours; then refuse "it exists already and was not written by this stack; it was left unchanged: use another file, or move it away"; fi
}

# missing FOLDER: prints the folders on its path that do not exist, the innermost first.
missing() {
  [ -d "$1" ] || {
    echo "$1"
    missing "$(dirname "$1")"
  }
}

# Replaces the file atomically: another program's ssh may be reading it.
up() {
  umask 077
  folder=$(dirname "$FILE")
  made=$(missing "$folder")
  # Earlier releases recorded nothing, and removed the folder with the key.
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

# The folders that were made for the key, the innermost first.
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
