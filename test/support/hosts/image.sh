# shellcheck shell=sh
# An image of the host's own sh and sleep, for a host that reaches no registry. Prints its id.
# Variables: NAME.

check() { :; }

up() {
  libraries=$(ldd /bin/sh /bin/sleep | grep -o '/lib[^ ]*' | sort -u)
  # shellcheck disable=SC2086 # one word a file
  tar --create --dereference --absolute-names /bin/sh /bin/sleep $libraries | docker import --change 'CMD ["sleep", "infinity"]' - "${NAME:?}"
}

down() { docker image rm --force "${NAME:?}"; }
