# Tries TCP connections from inside a container or on a host, with BusyBox's nc or else with bash.
# Prints the outcome of each connection on a line, and changes nothing.
# Arguments: LABEL TIMEOUT_SECONDS, then ADDRESS PORT for each connection. ADDRESS may be a name.
set -u
label=$1 patience=$2
shift 2

# try ADDRESS PORT: opens a connection and closes it at once.
try() {
  if nc --help 2>&1 | grep -q BusyBox; then
    # BusyBox has two variants of nc. The first reports why a connection failed only with -v, and
    # the second rejects -v.
    verbose=$(nc --help 2>&1 | grep -q '^[[:space:]]*-v' && echo -v)
    timeout "$patience" nc ${verbose:+"$verbose"} "$1" "$2" -e true
  else
    # shellcheck disable=SC2016 # for bash, whose redirections open connections
    timeout "$patience" bash --norc -c '</dev/tcp/$0/$1' "$1" "$2"
  fi
}

# outcome ADDRESS PORT: tries a connection, and prints the result as one word.
outcome() {
  said=$(LC_ALL=C try "$1" "$2" 2>&1 </dev/null)
  case "$? $said" in
  "0 "*) echo open ;;
  # On a timeout, GNU's timeout(1) exits with 124, and BusyBox's with 143.
  "124 "* | "143 "*) echo silent ;;
  *"onnection refused"*) echo refused ;;
  *"is unreachable"* | *"No route to host"*) echo unreachable ;;
  *"bad address"* | *"not known"* | *"name resolution"* | *"No address associated"*) echo unknown ;;
  *) echo "failed $(echo "$said" | tail -n 1)" ;;
  esac
}

while [ "$#" -ge 2 ]; do
  echo "<dockernet:tcp> $label $1 $2 $(outcome "$1" "$2")" &
  shift 2
done
wait
