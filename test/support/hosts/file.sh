# A host script that manages one text file, for the tests of HostScript.
#
# Variables:
#   FILE     the path of the file
#   TEXT     the file's content; "refused" fails check, "broken" fails up, and "slow" delays up
#   JOURNAL  a log file that records each call of up and down

note() { echo "$1 ${FILE:?}" >>"${JOURNAL:?}"; }

check() {
  if [ "${TEXT:?}" = refused ]; then
    echo "the text must not be $TEXT" >&2
    exit 1
  fi
}

up() {
  note up
  printf '%s' "$TEXT" >"$FILE"
  cat >>"$FILE" # nothing, unless the rest of this script is on standard input
  case "$TEXT" in
  broken)
    echo "the text must not be $TEXT" >&2
    return 1
    ;;
  slow) sleep 30 ;;
  esac
  echo "written"
}

holds() {
  [ ! -e "$FILE.unreadable" ] || return 1
  [ -e "$FILE" ] || drifted "$FILE is missing"
}

down() {
  note down
  rm -f "$FILE"
}
