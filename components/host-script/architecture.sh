# shellcheck shell=sh
# Prints this host's architecture by its name in Go and Debian.
architecture() {
  case $(uname -m) in
  x86_64) echo amd64 ;;
  aarch64) echo arm64 ;;
  *) uname -m ;;
  esac
}
