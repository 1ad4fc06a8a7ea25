# shellcheck source-path=components/host/library
# Functions shared by several host scripts. A script that includes this file must set SUBJECT to the
# name of the script's object, which starts every error message.
. ../../internal/shell/path.sh
. ../machines/addresses.sh

# refuse MESSAGE [CODE]: prints an error and exits the script with CODE, which defaults to 1. Code 3
# tells look.sh that a check's result is unknown. Inside $(…), only that subshell exits.
refuse() {
  echo "$SUBJECT: $1" >&2
  exit "${2:-1}"
}

# as_root: exits with an error unless the script runs as root. Without root, objects that the script
# cannot read would appear to be missing.
as_root() {
  local dockernet_user
  dockernet_user=$(id -u) || exit
  [ "$dockernet_user" -eq 0 ] ||
    refuse "only root can make or remove it, and this is $(id -un); use a host whose user is root or has sudo: true"
}

# must_own MARK [REMOVAL] [THING]: exits with an error unless MARK, the owner mark of an existing
# object, equals OWNER (this stack's mark). REMOVAL is the command that the error suggests for
# removing the object. THING names the object in the error, if it is only a part of what the script
# manages.
must_own() {
  [ "$1" = "${OWNER:?}" ] ||
    refuse "${3:+$3 }exists already and does not belong to $OWNER; it was left unchanged: use another name, or remove it${2:+ ($2)}"
}

has_program() { command -v "$1" >/dev/null; }

# require_program PROGRAM PACKAGE: exits with an error that names PACKAGE if PROGRAM is missing.
require_program() { has_program "$1" || refuse "the program $1 is missing (package $2)"; }

# has_address ADDRESS: succeeds if an interface of this host has the given IPv4 address. Exits the
# script if the addresses cannot be listed.
has_address() {
  local dockernet_addresses dockernet_count
  if has_program ip; then
    dockernet_addresses=$(ip -o -4 address show) || exit
    dockernet_addresses=$(echo "$dockernet_addresses" | awk '{ sub("/.*", "", $4); print $4 }') ||
      exit
  else
    dockernet_addresses=$(dockernet_list_addresses) || exit
  fi
  dockernet_count=$(echo "$dockernet_addresses" | grep -Fcx -e "$1") || [ "$?" -eq 1 ] || exit
  [ "$dockernet_count" -gt 0 ]
}

# same_settings FILE FILE: succeeds if two configuration files are identical apart from comments,
# such as the owner mark. A change to comments needs no service restart. A missing file counts as
# empty. Exits the script if a file cannot be read.
same_settings() {
  local dockernet_first dockernet_second
  dockernet_first=$(dockernet_print_settings "$1") || exit
  dockernet_second=$(dockernet_print_settings "$2") || exit
  [ "$dockernet_first" = "$dockernet_second" ]
}

dockernet_print_settings() { [ ! -e "$1" ] || sed '/^#/d' "$1"; }
