# shellcheck source-path=components/host/data
# Prints what a volume or a folder holds, as `KEY VALUE` lines. Changes nothing.
#
# Variables:
#   KIND      volume or folder
#   NAME      the volume's name with any /SUBPATH, or the folder's path
#   ACCESS    how this shell reaches the engine: ssh, local, or api for an engine on another machine
#   MEASURES  yes to ask the engine for the size of an unreadable volume, which may take long
. ../library/text.sh
set -eu

MOST_ENTRIES=200

look_at_volume() {
  local volume="${NAME%%/*}" names facts mountpoint
  if [ "$ACCESS" = ssh ] && ! command -v docker >/dev/null && [ ! -e /var/lib/docker ]; then
    echo "kind missing"
    return
  fi
  names=$(docker volume ls --quiet)
  if ! has_line "$names" "$volume"; then
    echo "kind missing"
    return
  fi
  facts=$(docker volume inspect --format \
    '{{.CreatedAt}} {{if and (eq .Driver "local") (not .Options)}}{{.Mountpoint}}{{end}}' -- "$volume")
  echo "created ${facts%% *}"
  mountpoint=${facts#* }
  if [ -z "$mountpoint" ]; then
    echo "kind data" # A network share is mounted only while a container uses the volume.
  elif [ "$ACCESS" != api ] && [ -r "$mountpoint" ]; then
    look_at_path "$mountpoint${NAME#"$volume"}" "kind empty"
  elif [ "$MEASURES" = yes ]; then
    measure_volume
  else
    echo "kind unseen"
  fi
}

measure_volume() {
  local sizes
  sizes=$(docker system df --verbose --format '{{range .Volumes}}{{println .Name .Size}}{{end}}')
  if has_line "$sizes" "${NAME%%/*} 0B"; then echo "kind empty"; else echo "kind data"; fi
}

look_at_folder() {
  local engine_folder
  if [ "$ACCESS" = api ]; then
    echo "kind unseen"
  elif [ "$ACCESS" = ssh ]; then
    look_at_path "$NAME" "kind missing"
  else
    # A local engine may run in a VM, with paths that only the engine sees.
    engine_folder=$(docker info --format '{{.DockerRootDir}}')
    if [ -e "$engine_folder" ]; then
      look_at_path "$NAME" "kind missing"
    else
      look_at_path "$NAME" "kind unseen"
    fi
  fi
}

# look_at_path PATH LINE: prints LINE only if the path clearly does not exist.
look_at_path() {
  local error_message
  if error_message=$(ls -d "$1" 2>&1); then
    look_at_files "$1"
  elif contains "$error_message" "No such file"; then
    echo "$2"
  else
    echo "kind unseen"
  fi
}

# look_at_files PATH: an error of find counts as a file, because an unreadable folder may have data.
look_at_files() {
  local first_file
  first_file=$(find -H "$1" -name lost+found -prune -o ! -type d ! -type s -print 2>&1 | print_first_own_file)
  if [ -z "$first_file" ]; then
    echo "kind empty"
    return
  fi
  echo "kind data"
  [ -d "$1" ] && [ -r "$1" ] || return 0
  # shellcheck disable=SC2012 # -q makes each name one printable line
  ls -Aq "$1/" | sed -n "/^lost+found\$/d; s/^/entry /p; ${MOST_ENTRIES}q"
}

print_first_own_file() {
  local file
  while IFS= read -r file; do
    if is_unchanged_copy "$file"; then continue; fi
    echo "$file"
    return
  done
}

# is_unchanged_copy FILE: succeeds if a Compose project has copied the file to this host, as its
# manifest shows (compose/declare/copies/manifest.sh).
is_unchanged_copy() {
  local manifest copied_digest path digest
  for manifest in /var/lib/dockernet/compose/*/manifest "${HOME-}"/.local/share/dockernet/compose/*/manifest; do
    [ -r "$manifest" ] || continue
    while read -r copied_digest path; do
      case $1 in */"$path") ;; *) continue ;; esac
      digest=$(sha256sum <"$1") || return
      if [ "${digest%% *}" = "$copied_digest" ]; then return 0; fi
    done <"$manifest"
  done
  return 1
}

"look_at_${KIND:?}"
