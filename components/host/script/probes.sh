# The preamble that probe.ts sends to a host in order to run the drift probes of several scripts.
#
# Variables:
#   LIMIT_SEC  the time limit of each probe, in seconds

MARK='<dockernet:probe>'

# run_probe NUMBER: reads a script from standard input, runs the script's verb `holds`, and prints
# one line with NUMBER, the result (`holds`, `drifted`, `lost` or `unknown`) and the reason.
run_probe() {
  local output exit_code result
  # shellcheck disable=SC2016 # As `sh -s`, bash would read the script byte by byte.
  local run_input='dockernet_input=$(cat) && eval "$dockernet_input"'
  output=$(timeout -k 1 "${LIMIT_SEC:?}" sh -c "$run_input" sh holds 2>&1)
  exit_code=$?
  result=$(print_probe_result "$output" "$exit_code")
  # Truncate the line so that it is written atomically, and cannot interleave with the lines of
  # parallel probes.
  printf '\n%s %s %.400s\n' "$MARK" "$1" "$result"
}

# print_probe_result OUTPUT EXIT_CODE: a probe that fails gives the result `unknown`, which does not
# count as drift.
print_probe_result() {
  local output="${1:-its probe failed without a message, exit code $2}"
  case $1 in
  *"$MARK "*) echo "${output#*"$MARK "}" | head -n 1 ;;
  *) if [ "$2" -eq 0 ]; then echo holds; else echo "unknown $(echo "$output" | tail -n 1)"; fi ;;
  esac
}

# Print a line before any drift probe runs, to tell probe.ts that the host is responding.
printf '\n%s\n' "$MARK"
