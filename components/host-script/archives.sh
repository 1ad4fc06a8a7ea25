# shellcheck shell=sh
# Downloads an archive with a pinned checksum. A script includes this file after prelude.sh and
# architecture.sh, and defines archive_url. Variables: URL; SHA256_AMD64 and SHA256_ARM64, each may
# be empty. The URL may have a password: it is never an argument of a program, and messages use
# shown_url.

# Only root writes to this folder.
DOWNLOADS=/var/cache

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

# The URL without user, password and query. A password may have any character that should have been
# percent-encoded.
shown_url() { archive_url | sed 's|://.*[?#].*@.*|://***|; s|://.*@|://***@|; s|[?#].*|?***|'; }

# fetch_archive FILE: continues a partial file. Without --globoff, curl prints a URL that has a
# bracket.
fetch_archive() {
  archive_url | sed 's/[\\"]/\\&/g; s/.*/url = "&"/' |
    curl -fsSL --globoff --connect-timeout 15 --speed-limit 1000 --speed-time 30 -C - -o "$1" --config -
}

# download_error CODE OUTPUT: why curl failed.
download_error() {
  case ${URL#*://} in
  # curl may have taken a part of the password for the host, and named it.
  *[/?#@]*@*) echo "curl ended with exit code $1; percent-encode any /, ?, # or @ in the user and password" ;;
  *) echo "$2" | grep -m 1 '^curl: (' || echo "curl ended with exit code $1" ;;
  esac
}

# download FILE: an interrupted download stays, and the next run continues it.
download() {
  for attempt in 1 2 3 4 5; do
    [ "$attempt" -eq 1 ] || sleep 2
    code=0
    error=$(fetch_archive "$1" 2>&1) || code=$?
    case $code in
    0) return ;;
    3 | 22) rm -f "$1" && break ;; # a malformed URL or an HTTP error, which a retry does not change
    33) rm -f "$1" ;;              # the server does not support ranges
    esac
  done
  rmdir --ignore-fail-on-non-empty "${1%/*}"
  refuse "$(shown_url) could not be downloaded: $(download_error "$code" "$error")"
}

sha256_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

# unpack_archive NAME FOLDER: makes the folder anew, with the files in the archive's top folder.
unpack_archive() {
  sum=$(checksum)
  download_folder=$DOWNLOADS/dockernet-download-$1
  part=$download_folder/$sum
  (umask 077 && mkdir -p "$download_folder")
  if [ ! -e "$part" ] || [ "$(sha256_of "$part")" != "$sum" ]; then download "$part"; fi
  found=$(sha256_of "$part")
  if [ "$found" != "$sum" ]; then
    rm -r "$download_folder"
    refuse "$(shown_url) has the SHA-256 $found, expected $sum"
  fi
  rm -rf "$2"
  mkdir -p "$2"
  tar -xzf "$part" -C "$2" --strip-components 1 --no-same-owner
  rm -r "$download_folder"
}
