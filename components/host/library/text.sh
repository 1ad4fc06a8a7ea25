# Tests on text that a script has already read. `! command | grep -q …` is also true if the command
# or grep has failed. So a script reads a fact in one statement, and tests the text in the next.

NEWLINE='
'

# contains TEXT PART
contains() {
  case $1 in *"$2"*) return 0 ;; esac
  return 1
}

# has_line TEXT LINE
has_line() { contains "$NEWLINE$1$NEWLINE" "$NEWLINE$2$NEWLINE"; }

# has_word TEXT WORD: the words of TEXT are separated by spaces, tabs or line breaks.
has_word() {
  case " $1 " in *[[:space:]]"$2"[[:space:]]*) return 0 ;; esac
  return 1
}

# matches TEXT PATTERN: succeeds if a line matches the extended regular expression. Exits the
# script if grep fails.
matches() {
  local matching_lines
  matching_lines=$(select_lines "$1" -E -c -e "$2") || exit
  [ "$matching_lines" != 0 ]
}

# select_lines TEXT GREP_ARGUMENT...: runs grep on the text. Fails only after an error of grep, and
# not if no line is selected.
select_lines() {
  local text="$1"
  shift
  printf '%s\n' "$text" | grep "$@" || [ "$?" -eq 1 ]
}

# print_file_if_present FILE: fails if the file exists and cannot be read.
print_file_if_present() { [ ! -e "$1" ] || cat "$1"; }
