# Inspects the program dockerd that the command line of an engine's unit names. An upgrade of Docker
# may have replaced or moved that program.

# print_version_without_stores COMMAND_WORD...: prints the version of dockerd if it is 23.0 or
# newer, and so has no cluster stores. Prints nothing if the version is older or unknown.
print_version_without_stores() {
  local dockerd banner version
  dockerd=$(print_dockerd_path "$@") || return 0
  banner=$("$dockerd" --version 2>/dev/null </dev/null) || return 0
  version=$(echo "$banner" | sed -n 's/^Docker version v\{0,1\}\([0-9]\{1,\}\.[0-9.]*\).*/\1/p') ||
    return
  [ -n "$version" ] || return 0
  if [ "${version%%.*}" -gt 20 ]; then echo "$version"; fi
}

# print_dockerd_path COMMAND_WORD...: falls back to PATH if the command's dockerd no longer exists.
print_dockerd_path() {
  local word
  for word; do
    if [ "${word##*/}" = dockerd ] && [ -f "$word" ]; then
      echo "$word"
      return 0
    fi
  done
  command -v dockerd
}
