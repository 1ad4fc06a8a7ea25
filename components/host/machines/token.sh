# Tells whether this machine has the token that a stack has left on its VM. A token is the name of
# an empty file, so stacks that share a machine do not overwrite each other's tokens.

dockernet_tokens=/var/lib/dockernet-machine

# dockernet_find_token TOKEN: prints present, absent or unreadable.
dockernet_find_token() {
  if dockernet_listing=$(LC_ALL=C ls -d "$dockernet_tokens/$1" 2>&1); then
    echo present
    return
  fi
  case $dockernet_listing in
  *"No such file or directory"*) echo absent ;;
  *) echo unreadable ;;
  esac
}
