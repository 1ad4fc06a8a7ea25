# A host script that builds a minimal image from the host's own sh and sleep, and prints the image's
# id. Tests use the script on hosts that cannot reach a registry.
#
# Variables:
#   NAME  the name of the image

check() { :; }

up() {
  libraries=$(ldd /bin/sh /bin/sleep | grep -o '/lib[^ ]*' | sort -u)
  # shellcheck disable=SC2086 # one word a file
  tar --create --dereference --absolute-names /bin/sh /bin/sleep $libraries | docker import --change 'CMD ["sleep", "infinity"]' - "${NAME:?}"
}

down() { docker image rm --force "${NAME:?}"; }
