# shellcheck shell=sh
# architecture: prints this host's CPU architecture as Go and Debian name it, such as amd64.
architecture() {
  case $(uname -m) in
  x86_64) echo amd64 ;;
  aarch64) echo arm64 ;;
  *) uname -m ;;
  esac
}
