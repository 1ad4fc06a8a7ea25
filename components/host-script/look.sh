# shellcheck shell=sh
# Defines the read-only verb `look`, for scripts whose checks are functions named check_NAME.
#
# Variables:
#   LOOK_SEC  the time limit of one request to the Docker engine, in seconds. While LOOK_SEC is set,
#             checks download nothing.

# look NAME...: runs the named checks and prints one line for each: `check.NAME` if the check
# passes, `check.NAME MESSAGE` if it fails, and `unseen.NAME MESSAGE` if the result is unknown.
look() {
  : "${LOOK_SEC:?}"
  for name in "$@"; do
    # As in verbs.sh, any failing command must end the check. The shell ignores `set -e` on the left
    # of `||`, so the exit code is captured with `set +e` instead.
    set +e
    said=$(set -e && "check_$name" 2>&1 >/dev/null)
    code=$?
    case $code in
    0) echo "check.$name" ;;
    3) echo "unseen.$name $said" ;;
    *) printf 'check.%s %s\n' "$name" "$(printf '%s\n' "${said:-a command failed without a message, exit code $code}" | tail -n 1)" ;;
    esac
  done
}
