# look.ts appends this file to each script that has the verb `owned` (see owned.sh).

# report_owned KIND: calls `owned`. If `owned` fails, prints a line with the word `failed`, KIND and
# the reason, because an empty list would mean that the host has no object of this kind.
report_owned() {
  local errors status reason
  { errors=$(
    set -e
    owned 2>&1 >&3
  ); } 3>&1
  status=$?
  [ "$status" -ne 0 ] || return 0
  reason=$(echo "$errors" | tail -n 1)
  printf 'failed\t%s\t%s\n' "$1" "${reason:-exit code $status}"
}
