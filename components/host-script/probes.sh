# shellcheck shell=sh
# The preamble that probe.ts sends to a host in order to run the drift probes of several scripts.
#
# Variables:
#   LIMIT_SEC  the time limit of each probe, in seconds

MARK='<dockernet:probe>'

# answer NUMBER: reads a script from standard input, runs the script's verb `holds`, and prints one
# line with NUMBER, the result (`holds`, `drifted`, `lost` or `unknown`) and the reason. A probe
# that fails gives the result `unknown`, which does not count as drift.
answer() {
  said=$(timeout -k 1 "${LIMIT_SEC:?}" sh -s -- holds 2>&1)
  code=$?
  line=$(printf '%s\n' "$said" | sed -n "s/^$MARK //p" | head -n 1)
  if [ -z "$line" ] && [ "$code" -eq 0 ]; then line=holds; fi
  line=${line:-unknown $(printf '%s\n' "${said:-its probe failed without a message, exit code $code}" | tail -n 1)}
  # Truncate the probe's result line so that it is written atomically, and cannot interleave with
  # the lines of parallel probes.
  printf '\n%s %s %.400s\n' "$MARK" "$1" "$line"
}

# Print a line before any drift probe runs, to tell probe.ts that the host is responding.
printf '\n%s\n' "$MARK"
