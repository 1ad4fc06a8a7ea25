# print_architecture: prints this host's CPU architecture as Go and Debian name it, such as amd64.
print_architecture() {
  local machine
  machine=$(uname -m) || return
  case $machine in
  x86_64) echo amd64 ;;
  aarch64) echo arm64 ;;
  *) echo "$machine" ;;
  esac
}
