# Prints a script's output between a begin marker and an end marker, because a login shell may print
# its own text before and after the output. frame.ts defines the same markers and strips them.
dockernet_frame_begin='<dockernet:1>'
dockernet_frame_end='</dockernet:1>'
dockernet_frame_fold='<dockernet:fold>'

# dockernet_print_folded FILE [MARK]: prints a file in lines of at most 8000 bytes, because the
# command provider hangs on a line of 64 KiB. A longer line is split, never inside a UTF-8
# character, and MARK is appended at each split.
dockernet_print_folded() {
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

# dockernet_print_framed FILE: prints a file between the begin marker and the end marker.
dockernet_print_framed() {
  printf '%s\n' "$dockernet_frame_begin" || return
  dockernet_print_folded "$1" "$dockernet_frame_fold" || return
  printf '%s\n' "$dockernet_frame_end"
}

# dockernet_print_unframed TEXT: prints the part of TEXT between the markers, or all of TEXT if
# there are no markers. Joins the lines that dockernet_print_folded has split.
dockernet_print_unframed() {
  local dockernet_is_framed=0
  case $1 in *"$dockernet_frame_begin"*) dockernet_is_framed=1 ;; esac
  printf '%s\n' "$1" | awk -v is_framed="$dockernet_is_framed" -v from="$dockernet_frame_begin" \
    -v to="$dockernet_frame_end" -v fold="$dockernet_frame_fold" '
    is_framed && index($0, to) == 1 { exit }
    is_framed && !is_inside { is_inside = ($0 == from); next }
    {
      end = length($0) - length(fold)
      if (end >= 0 && substr($0, end + 1) == fold) printf "%s", substr($0, 1, end); else print
    }'
}

# dockernet_run_framed COMMAND...: runs a command with markers around both stdout and stderr, then
# exits with the command's exit code. The shell ignores `set -e` on the left of `||`, even in a
# subshell, so neither the command nor this function may be called there.
dockernet_run_framed() {
  dockernet_print_marker "$dockernet_frame_begin"
  ("$@")
  dockernet_exit_code=$?
  dockernet_print_marker "$dockernet_frame_end"
  exit "$dockernet_exit_code"
}

# dockernet_print_marker MARKER: prints a marker to stdout and stderr. The marker starts on a new
# line, because the preceding output may not end with a newline.
dockernet_print_marker() {
  printf '\n%s\n' "$1"
  printf '\n%s\n' "$1" >&2
}
