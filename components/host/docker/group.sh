# Manages the group docker for an engine that dockernet installs. Pulumi's Docker provider connects
# to the engine as the SSH user, without sudo, so that user must be in the group. Part of engine.sh.

set_up_docker_group() {
  has_docker_group || groupadd --system docker
  if [ "${SUDO_USER:-root}" = root ] || is_in_docker_group "$SUDO_USER"; then return; fi
  echo "$SUDO_USER" >"${STATE:?}/member"
  usermod --append --groups docker "$SUDO_USER"
}

# Deletes the group if dockernet created it, and otherwise removes the member that dockernet added.
restore_docker_group() {
  local member
  has_docker_group || return 0
  if [ -e "${STATE:?}/group" ]; then
    groupdel docker
  elif [ -e "$STATE/member" ]; then
    member=$(cat "$STATE/member")
    gpasswd --delete "$member" docker >/dev/null || : # The user may have left the group already.
  fi
}

has_docker_group() {
  local exit_code=0
  getent group docker >/dev/null || exit_code=$?
  case $exit_code in
  0) return 0 ;;
  2) return 1 ;; # This is getent's code for "not found".
  *) exit "$exit_code" ;;
  esac
}

# is_in_docker_group USER
is_in_docker_group() {
  local groups
  # id also fails if one of the groups has no name, but then still prints all groups.
  groups=$(id -nG "$1") || :
  [ -n "$groups" ] || exit 1
  has_word "$groups" docker
}
