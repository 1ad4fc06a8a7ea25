# Defines the read-only verb `look`, for scripts whose checks are functions named check_NAME.
#
# Variables:
#   LOOK_SEC  the time limit of one request to the Docker engine, in seconds. While LOOK_SEC is set,
#             checks download nothing.

# look NAME...: runs the named checks and prints one line for each: `check.NAME` if the check
# passes, `check.NAME MESSAGE` if it fails, and `unseen.NAME MESSAGE` if the result is unknown.
look() {
  local check_name messages exit_code
  : "${LOOK_SEC:?}"
  for check_name in "$@"; do
    # As in verbs.sh, any failing command must end the check. The shell ignores `set -e` on the left
    # of `||`, so the exit code is captured with `set +e` instead.
    set +e
    messages=$(set -e && "check_$check_name" 2>&1 >/dev/null)
    exit_code=$?
    case $exit_code in
    0) echo "check.$check_name" ;;
    3) echo "unseen.$check_name $messages" ;;
    *)
      : "${messages:=a command failed without a message, exit code $exit_code}"
      echo "check.$check_name $(echo "$messages" | tail -n 1)"
      ;;
    esac
  done
}
