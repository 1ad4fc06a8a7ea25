# shellcheck shell=sh
# Downloads an archive with a pinned checksum. A script includes this file after prelude.sh and architecture.sh, and defines
# archive_url. Variables: URL; SHA256_AMD64 and SHA256_ARM64, each may be empty.

checksum() {
  case $(architecture) in
  amd64) echo "${SHA256_AMD64?}" ;;
  arm64) echo "${SHA256_ARM64?}" ;;
  esac
}

check_checksum() { [ -n "$(checksum)" ] || refuse "there is no SHA-256 of an archive for this host's architecture ($(uname -m))"; }

# What unpack_archive needs, for need_programs (packages.sh).
archive_programs() {
  echo curl:curl tar:tar
  case ${URL:?} in https:*) ! command -v apt-get >/dev/null || echo update-ca-certificates:ca-certificates ;; esac
}

# An interrupted download stays in /var/tmp, which is cleared by age, and the next attempt continues it.
download() {
  for attempt in 1 2 3 4 5; do
    [ "$attempt" -eq 1 ] || sleep 2
    code=0
    error=$(curl -fsSL --connect-timeout 15 --speed-limit 1000 --speed-time 30 -C - -o "$1" "$(archive_url)" 2>&1) || code=$?
    case $code in
    0) return ;;
    22) rm -f "$1" && break ;; # an HTTP error, which a retry does not change
    33) rm -f "$1" ;;          # the server does not support ranges
    esac
  done
  refuse "$(archive_url) could not be downloaded: $error"
}

# unpack_archive NAME FOLDER: makes the folder anew, with the files in the archive's top folder.
unpack_archive() {
  sum=$(checksum)
  part=/var/tmp/dockernet-$1-$sum.part
  echo "$sum  $part" | sha256sum --check --status 2>/dev/null || download "$part"
  found=$(sha256sum "$part" | cut -d ' ' -f 1)
  if [ "$found" != "$sum" ]; then
    rm -f "$part"
    refuse "$(archive_url) has the SHA-256 $found, expected $sum"
  fi
  rm -rf "$2"
  mkdir -p "$2"
  tar -xzf "$part" -C "$2" --strip-components 1 --no-same-owner
  rm -f "$part"
}
