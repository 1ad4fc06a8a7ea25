# Gives the copies of a Compose project's files to the users that the services run as. Part of
# copies.sh.
#
# Variables:
#   USERS   one line per service that must own copies: the service, its image and its key `user`
: "${RECORDS:?}" "${COPIES:?}" "${LOGIN_UID:?}" "${FOLDER?}" "${MOUNTS?}" "${USERS=}"

# Sets mount_owners to the lines of MOUNTS whose service does not run as root, with the user's ids
# in place of the service. The writable mounts come first.
read_mount_owners() {
  local service image user ids lines=
  while read -r service image user; do
    [ -n "$service" ] || continue
    ids=$(print_user_ids "$image" "$user") || exit
    [ "${ids%:*}" -ne 0 ] || continue
    lines=$lines${NEWLINE:?}$(list_mounts_with_ids "$service" "$ids")
  done <<LINES
$USERS
LINES
  mount_owners=$(echo "$lines" | sort -k 1,1r -k 3r) || exit
}

# list_mounts_with_ids SERVICE IDS: prints the service's lines of MOUNTS, with IDS as the service.
list_mounts_with_ids() {
  local access service mount
  echo "$MOUNTS" | while read -r access service mount; do
    [ "$service" != "$1" ] || echo "$access $2 $mount"
  done
}

# print_user_ids IMAGE USER: prints UID or UID:GID of a container's user. An empty USER is the
# image's user.
print_user_ids() {
  local image="$1" user="$2" image_config
  if [ -z "$user" ]; then
    image_config=$(ask_engine image inspect --format '{{json .Config}}' "$image") || exit
    user=$(echo "$image_config" | sed -n 's/.*[{,]"User":"\([^"]*\)".*/\1/p') || exit
  fi
  case ${user%%:*} in
  "" | root) echo 0 ;;
  *[!0-9]*) print_ids_from_passwd "$image" "${user%%:*}" ;;
  *)
    case ${user#*:} in
    "" | *[!0-9]*) echo "${user%%:*}" ;;
    *) echo "$user" ;;
    esac
    ;;
  esac
}

# print_ids_from_passwd IMAGE NAME: looks a user up in an image's /etc/passwd. An image may have no
# program that could do so, and the engine copies files only out of containers. The container never
# starts.
print_ids_from_passwd() {
  local image="$1" name="$2" passwd="$RECORDS/passwd" container copy_error ids exit_code=0
  container=$(ask_engine create --network none --entrypoint none "$image") || exit
  copy_error=$(try_engine cp --follow-link "$container:/etc/passwd" "$passwd") || exit_code=$?
  ask_engine rm --volumes "$container" >/dev/null
  [ "$exit_code" -eq 0 ] || refuse "cannot look up the user $name in its image: $copy_error"
  ids=$(NAME=$name awk -F : '$1 == ENVIRON["NAME"] { printf "%d:%d", $3, $4; exit }' "$passwd") ||
    exit
  rm "$passwd"
  [ -n "$ids" ] || refuse "the image has no user $name. Correct the key user, or write a number"
  echo "$ids"
}

# read_copy_owner PATH MODE: sets copy_owner to the ids of the user who must write to PATH, or read
# a private PATH. copy_owner is empty if the copy can stay with the login.
read_copy_owner() {
  local path="$1" mode="$2" access ids mount
  copy_owner=
  while read -r access ids mount; do
    case $access$mode in
    rw* | ro?00) ;;
    *) continue ;;
    esac
    if is_within "$mount" "$path"; then
      [ "${ids%:*}" -eq "$LOGIN_UID" ] || copy_owner=$ids
      break
    fi
  done <<LINES
$mount_owners
LINES
  if [ -n "$copy_owner" ] && [ -n "$FOLDER" ] && [ "$LOGIN_UID" -ne 0 ]; then
    refuse "only root can give $COPIES/$path to the user ${copy_owner%:*}. Use a login with sudo, or create that path yourself and add it to hostData"
  fi
}

# give_to_user IDS ABSOLUTE_PATH: lets the user use a file or folder. IDS may be empty.
give_to_user() {
  [ -n "$1" ] || return 0
  if [ "$LOGIN_UID" -eq 0 ]; then
    chown -h "$1" "$2"
  else
    # The managed folder keeps out the host's other users, so only containers gain access.
    chmod a+rwX "$2"
  fi
}
