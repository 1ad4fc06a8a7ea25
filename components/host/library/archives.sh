# Downloads an archive and verifies it against a pinned checksum. A script must include this file
# after prelude.sh and architecture.sh, and must define the function print_archive_url.
#
# The URL may contain a password. For that reason the URL is never passed to a program as an
# argument, and messages print the masked URL from print_masked_url.
#
# Variables:
#   URL           the URL of the archive
#   SHA256_AMD64  the checksum of the amd64 archive; may be empty
#   SHA256_ARM64  the checksum of the arm64 archive; may be empty

# Downloads go to /var/cache because only root can write there.
DOWNLOADS=/var/cache

check_checksum() {
  local pinned_sum
  pinned_sum=$(print_pinned_checksum) || exit
  [ -n "$pinned_sum" ] ||
    refuse "there is no SHA-256 of an archive for this host's architecture ($(uname -m))"
}

# Prints the pinned SHA-256 for this host's architecture, or nothing if there is none.
print_pinned_checksum() {
  local architecture
  architecture=$(print_architecture) || return
  case $architecture in
  amd64) echo "${SHA256_AMD64?}" ;;
  arm64) echo "${SHA256_ARM64?}" ;;
  esac
}

# Prints the programs that unpack_archive needs, as PROGRAM:PACKAGE pairs for ensure_programs in
# packages.sh.
list_archive_programs() {
  echo curl:curl tar:tar
  command -v apt-get >/dev/null || return 0
  case ${URL:?} in https:*) echo update-ca-certificates:ca-certificates ;; esac
}

# unpack_archive NAME FOLDER: downloads and verifies the archive, then recreates FOLDER with the
# contents of the archive's top-level folder.
unpack_archive() {
  local download_folder="$DOWNLOADS/dockernet-download-$1" target_folder="$2"
  local pinned_sum actual_sum file
  pinned_sum=$(print_pinned_checksum) || exit
  file=$download_folder/$pinned_sum
  (umask 077 && mkdir -p "$download_folder")
  actual_sum=$(print_download_sum "$file") || exit
  if [ "$actual_sum" != "$pinned_sum" ]; then
    download_archive "$file"
    actual_sum=$(print_download_sum "$file") || exit
  fi
  if [ "$actual_sum" != "$pinned_sum" ]; then
    rm -r "$download_folder"
    refuse "$(print_masked_url) has the SHA-256 $actual_sum, expected $pinned_sum"
  fi
  rm -rf "$target_folder"
  mkdir -p "$target_folder"
  tar -xzf "$file" -C "$target_folder" --strip-components 1 --no-same-owner
  rm -r "$download_folder"
}

# print_download_sum FILE: prints the file's SHA-256, or nothing if there is no such file.
print_download_sum() {
  local sum_and_name
  [ -e "$1" ] || return 0
  sum_and_name=$(sha256sum <"$1") || return
  echo "${sum_and_name%% *}"
}

# download_archive FILE: makes up to five attempts. A partial file is kept, so that the next run can
# resume the download.
download_archive() {
  local file="$1" attempt exit_code curl_output
  for attempt in 1 2 3 4 5; do
    [ "$attempt" -eq 1 ] || sleep 2
    exit_code=0
    curl_output=$(resume_download "$file" 2>&1) || exit_code=$?
    case $exit_code in
    0) return ;;
    3 | 22) # A retry does not change a malformed URL or an HTTP error.
      rm -f "$file"
      break
      ;;
    33) rm -f "$file" ;; # The server does not support ranges.
    esac
  done
  rmdir --ignore-fail-on-non-empty "${file%/*}"
  refuse "$(print_masked_url) could not be downloaded: $(print_download_error "$exit_code" "$curl_output")"
}

# resume_download FILE: without --globoff, curl would print a URL that contains a bracket, including
# any password.
resume_download() {
  local url curl_config
  url=$(print_archive_url) || return
  curl_config=$(echo "$url" | sed 's/[\\"]/\\&/g; s/.*/url = "&"/') || return
  echo "$curl_config" | curl -fsSL --globoff --connect-timeout 15 \
    --speed-limit 1000 --speed-time 30 -C - -o "$1" --config -
}

# print_download_error EXIT_CODE CURL_OUTPUT: prints why curl failed.
print_download_error() {
  case ${URL#*://} in
  # If the URL's user or password contains an unencoded /, ?, # or @, curl may mistake part of the
  # password for the host name and print that part in its error. So curl's error is not shown.
  *[/?#@]*@*)
    echo "curl ended with exit code $1; percent-encode any /, ?, # or @ in the user and password"
    ;;
  *) echo "$2" | grep -m 1 '^curl: (' || echo "curl ended with exit code $1" ;;
  esac
}

# Prints the archive's URL with the user, password and query masked. The masking also handles a
# password with special characters that should have been percent-encoded.
print_masked_url() {
  print_archive_url | sed 's|://.*[?#].*@.*|://***|; s|://.*@|://***@|; s|[?#].*|?***|'
}
