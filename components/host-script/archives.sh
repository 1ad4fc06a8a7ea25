# shellcheck shell=sh
# Downloads an archive and verifies it against a pinned checksum. A script must include this file
# after prelude.sh and architecture.sh, and must define the function archive_url.
#
# The URL may contain a password. For that reason the URL is never passed to a program as an
# argument, and messages print the masked URL from shown_url.
#
# Variables:
#   URL           the URL of the archive
#   SHA256_AMD64  the checksum of the amd64 archive; may be empty
#   SHA256_ARM64  the checksum of the arm64 archive; may be empty

# Downloads go to /var/cache because only root can write there.
DOWNLOADS=/var/cache

checksum() {
  case $(print_architecture) in
  amd64) echo "${SHA256_AMD64?}" ;;
  arm64) echo "${SHA256_ARM64?}" ;;
  esac
}

check_checksum() { [ -n "$(checksum)" ] || refuse "there is no SHA-256 of an archive for this host's architecture ($(uname -m))"; }

# archive_programs: prints the programs that unpack_archive needs, as PROGRAM:PACKAGE pairs for
# need_programs in packages.sh.
archive_programs() {
  echo curl:curl tar:tar
  case ${URL:?} in https:*) ! command -v apt-get >/dev/null || echo update-ca-certificates:ca-certificates ;; esac
}

# shown_url: prints the archive's URL with the user, password and query masked. The masking also
# handles a password with special characters that should have been percent-encoded.
shown_url() { archive_url | sed 's|://.*[?#].*@.*|://***|; s|://.*@|://***@|; s|[?#].*|?***|'; }

# fetch_archive FILE: downloads the archive to FILE, resuming a partial download. Without --globoff,
# curl would print a URL that contains a bracket, including any password.
fetch_archive() {
  archive_url | sed 's/[\\"]/\\&/g; s/.*/url = "&"/' |
    curl -fsSL --globoff --connect-timeout 15 --speed-limit 1000 --speed-time 30 -C - -o "$1" --config -
}

# download_error CODE OUTPUT: prints why curl failed, given curl's exit code and output.
download_error() {
  case ${URL#*://} in
  # If the URL's user or password contains an unencoded /, ?, # or @, curl may mistake part of the
  # password for the host name and print that part in its error. So curl's error is not shown.
  *[/?#@]*@*) echo "curl ended with exit code $1; percent-encode any /, ?, # or @ in the user and password" ;;
  *) echo "$2" | grep -m 1 '^curl: (' || echo "curl ended with exit code $1" ;;
  esac
}

# download FILE: downloads the archive in up to five attempts. A partial file is kept, so that the
# next run can resume the download.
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

# unpack_archive NAME FOLDER: downloads and verifies the archive, then recreates FOLDER with the
# contents of the archive's top-level folder.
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
