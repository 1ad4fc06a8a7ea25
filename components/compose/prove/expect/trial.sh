# shellcheck source-path=components/compose/prove/expect
# Runs the containers of a connection probe on one engine.
#
# Variables: BORROWED (see borrow.sh), and
#   SLOWNESS  the factor for time limits
. ../../../internal/shell/path.sh
. ../borrow.sh

# A service without a health check may still be starting.
end=$(($(date +%s) + 8 * ${SLOWNESS:?}))

# probe KEY AWAITED COMMAND...: repeats the command until its output has any line of AWAITED. With
# an empty AWAITED, the command runs once. Prints the last output, with KEY before each line.
probe() {
  key=$1 awaited=$2
  shift 2
  while said=$(timeout "$((60 * SLOWNESS))" "$@" 2>&1); do
    if printf '%s\n' "$said" | grep -qF -e "$awaited" || [ "$(date +%s)" -ge "$end" ]; then break; fi
    sleep 0.5
  done
  printf '%s\n' "$said" | sed "s/^/$key /"
}

trap remove_image EXIT
trap 'exit 1' HUP INT TERM
# A login shell may print text without a line end, which would hide the first KEY.
echo
make_image || exit
