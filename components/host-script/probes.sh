# shellcheck shell=sh
# Preamble for probing several scripts on one host (probe.ts). Variable: LIMIT_SEC, the time limit
# of each.

MARK='<dockernet:probe>'

# answer NUMBER: runs the verb `holds` of the script on standard input, and prints one line: the
# number, `holds`, `drifted`, `lost` or `unknown`, and the reason. A failed probe does not mean
# drift.
answer() {
  said=$(timeout -k 1 "${LIMIT_SEC:?}" sh -s -- holds 2>&1)
  code=$?
  line=$(printf '%s\n' "$said" | sed -n "s/^$MARK //p" | head -n 1)
  if [ -z "$line" ] && [ "$code" -eq 0 ]; then line=holds; fi
  line=${line:-unknown $(printf '%s\n' "${said:-its probe failed without a message, exit code $code}" | tail -n 1)}
  # Short enough to be written at once, between the lines of the others.
  printf '\n%s %s %.400s\n' "$MARK" "$1" "$line"
}

# The host is up.
printf '\n%s\n' "$MARK"
