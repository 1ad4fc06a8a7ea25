# shellcheck shell=sh
# Prints a script's output between a begin marker and an end marker, because a login shell may print
# its own text before and after the output. components/shell/frame.ts defines the same markers
# and strips them.
FRAME_BEGIN='<dockernet:1>'
FRAME_END='</dockernet:1>'
FRAME_FOLD='<dockernet:fold>'

# bounded FILE [MARK]: prints a file in lines of at most 8000 bytes, because the command provider
# hangs on a line of 64 KiB. A longer line is split, never inside a UTF-8 character, and MARK is
# appended at each split.
bounded() {
  awk -v mark="${2-}" -v most=8000 '{
    line = $0
    while (length(line) > most) {
      end = most
      while (end > most - 3 && substr(line, end + 1, 1) ~ /[\200-\277]/) end--
      print substr(line, 1, end) mark
      line = substr(line, end + 1)
    }
    print line
  }' "$1"
}

# framed FILE: prints a file between the begin marker and the end marker.
framed() {
  printf '%s\n' "$FRAME_BEGIN" && bounded "$1" "$FRAME_FOLD" && printf '%s\n' "$FRAME_END"
}

# unframed TEXT: prints the part of TEXT between the begin and end markers, or all of TEXT if there
# are no markers.
unframed() {
  case $1 in
  *"$FRAME_BEGIN"*)
    printf '%s\n' "$1" |
      awk -v from="$FRAME_BEGIN" -v to="$FRAME_END" 'index($0, to) == 1 { exit } inside; $0 == from { inside = 1 }'
    ;;
  *) printf '%s\n' "$1" ;;
  esac | awk -v mark="$FRAME_FOLD" '{
    end = length($0) - length(mark)
    if (end >= 0 && substr($0, end + 1) == mark) printf "%s", substr($0, 1, end); else print
  }'
}

# run_framed COMMAND...: runs a command with begin and end markers around both stdout and stderr,
# then exits with the command's exit code. The shell ignores `set -e` on the left of `||`, even in a
# subshell, so neither the command nor run_framed may be called there.
run_framed() {
  mark "$FRAME_BEGIN"
  ("$@")
  code=$?
  mark "$FRAME_END"
  exit "$code"
}

# mark MARK: prints a marker to stdout and stderr. The marker starts on a new line, because the
# preceding output may not end with a newline.
mark() {
  printf '\n%s\n' "$1"
  printf '\n%s\n' "$1" >&2
}
