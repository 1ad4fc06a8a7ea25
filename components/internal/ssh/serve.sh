# The shell at the host's end of a session (connection.ts). That shell reads calls of `ask` from
# standard input, runs the questions in parallel, and prints lines of the form `MARK NUMBER KIND TEXT`.
# Each line is one write of less than 512 bytes, so parallel answers cannot interleave (pipe(7)).
#
# Kinds:
#   out, err  a piece of the question's standard output or error, in base64
#   line      a line of standard output, which is passed on at once
#   total     the last record of `out`, `err` or `line`: that kind, and how many characters or lines were sent
#   end       the question's exit code
#   alive     the reply to a heartbeat
#   stale     the question has not run, because a new login would have other groups

MARK='<dockernet:session>'
exec 5>&1

say() { printf '%s %s\n' "$MARK" "$*" >&5; }

# in_pieces NUMBER [KIND]: passes standard input on. awk may wait for the end of its input.
in_pieces() {
  { base64 || echo !; } | awk -v prefix="$MARK $1" -v kind="${2:-out}" '
    /!/ { has_failed = 1; exit }
    { piece = piece $0; total += length($0) }
    length(piece) >= 380 { print prefix, kind, piece; fflush(); piece = "" }
    END {
      if (has_failed) exit # without its total, the answer counts as damaged
      if (piece != "") { print prefix, kind, piece; fflush() }
      printf "%s total %s %d\n", prefix, kind, total
    }' >&5
}

# by_line NUMBER: passes on each line of standard input as soon as the line is complete.
by_line() {
  total=0
  while IFS= read -r line || [ -n "$line" ]; do
    printf '%s %s line %.450s\n' "$MARK" "$1" "$line" >&5
    total=$((total + 1))
  done
  say "$1" total line "$total"
}

with_errors_relayed() {
  asked=$1
  shift
  {
    "$@" 2>&1 >&3 3>&- 4>&- 5>&-
    echo "$?" >&4
  } | in_pieces "$asked" err
}

groups_of_next_login() { id -G "$login_name" 2>&1; }

# ask NUMBER RELAY COMMAND...: runs a command with this function's standard input. RELAY is
# in_pieces or by_line, and gets the command's standard output.
ask() {
  number=$1 relay=$2
  shift 2
  if [ "$(groups_of_next_login)" != "$groups_at_login" ]; then
    say "$number" stale
    return
  fi
  # The descriptor 3 leads to the relay of standard output, and the descriptor 4 to the variable.
  code=$({ with_errors_relayed "$number" "$@" 3>&1 | "$relay" "$number"; } 4>&1)
  say "$number" end "$code"
}

login_name=$(id -un 2>/dev/null)
groups_at_login=$(groups_of_next_login)
for program in awk base64; do
  command -v "$program" >/dev/null || {
    echo "the host lacks the program $program" >&2
    exit 255
  }
done
say 0 ready
