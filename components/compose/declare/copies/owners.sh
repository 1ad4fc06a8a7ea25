# shellcheck shell=sh
# Gives the copies of a Compose project's files to the users that the services run as. Part of
# copies.sh.
#
# Variables:
#   USERS   one line per service that must own copies: the service, its image and its key `user`
: "${home:?}" "${copies:?}" "${FOLDER?}" "${MOUNTS?}" "${USERS=}"

# ids_of IMAGE USER: prints UID or UID:GID of a container's user. An empty USER is the image's user.
ids_of() {
  user=$2
  if [ -z "$user" ]; then
    engine_says image inspect --format '{{json .Config}}' "$1"
    user=$(echo "${found?}" | sed -n 's/.*[{,]"User":"\([^"]*\)".*/\1/p')
  fi
  case ${user%%:*} in
  "" | root) echo 0 ;;
  *[!0-9]*) ids_in_image "$1" "${user%%:*}" ;;
  *) case ${user#*:} in "" | *[!0-9]*) echo "${user%%:*}" ;; *) echo "$user" ;; esac ;;
  esac
}

# ids_in_image IMAGE NAME: looks a user up in an image's /etc/passwd. An image may have no program
# that could do so, and the engine copies files only out of containers. The container never starts.
ids_in_image() {
  engine_says create --network none --entrypoint none "$1"
  reader=$found
  asked cp --follow-link "$reader:/etc/passwd" "$home/passwd" || copy_error=$found
  engine_says rm --volumes "$reader"
  [ -z "${copy_error-}" ] || refuse "cannot look up the user $2 in its image: $copy_error"
  ids=$(NAME=$2 awk -F : '$1 == ENVIRON["NAME"] { printf "%d:%d", $3, $4; exit }' "$home/passwd")
  rm "$home/passwd"
  [ -n "$ids" ] || refuse "the image has no user $2. Correct the key user, or write a number"
  echo "$ids"
}

# read_owners: sets `owners` to the lines of MOUNTS whose service does not run as root, with the
# user's ids in place of the service. The writable mounts come first.
read_owners() {
  owners=
  while read -r service image user; do
    [ -n "$service" ] || continue
    ids=$(ids_of "$image" "$user") || exit
    [ "${ids%:*}" -ne 0 ] || continue
    owners=$(
      echo "$owners"
      echo "$MOUNTS" | while read -r access name mount; do
        [ "$name" != "$service" ] || echo "$access $ids $mount"
      done
    )
  done <<LINES
$USERS
LINES
  owners=$(echo "$owners" | sort -k 1,1r -k 3r)
}

# choose_owner PATH MODE: sets `owner` to the ids of the user who must write to PATH, or read a
# private PATH. `owner` is empty if the copy can stay with the login.
choose_owner() {
  owner=
  while read -r access ids mount; do
    case $access$2 in rw* | ro?00) ;; *) continue ;; esac
    if is_within "$mount" "$1"; then
      [ "${ids%:*}" -eq "$(id -u)" ] || owner=$ids
      break
    fi
  done <<LINES
$owners
LINES
  [ -z "$owner" ] || [ -z "$FOLDER" ] || [ "$(id -u)" -eq 0 ] ||
    refuse "only root can give $copies/$1 to the user ${owner%:*}. Use a login with sudo, or create that path yourself and add it to hostData"
}

# give_to_owner ABSOLUTE_PATH: lets the user that choose_owner has chosen use a file or folder.
give_to_owner() {
  if [ -z "$owner" ]; then
    return
  elif [ "$(id -u)" -eq 0 ]; then
    chown -h "$owner" "$1"
  else
    # The managed folder keeps out the host's other users, so only containers gain access.
    chmod a+rwX "$1"
  fi
}
