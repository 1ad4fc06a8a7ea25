# shellcheck shell=sh
# Opens TCP connections, from inside a container or on a host. Arguments: a label, the patience in
# seconds, then an address or a name and a port for each connection. Prints a line for each
# connection. It uses the nc of BusyBox, or else bash. Changes nothing.
set -u
label=$1 patience=$2
shift 2

# try ADDRESS PORT
try() {
  if nc --help 2>&1 | grep -q BusyBox; then
    # One of BusyBox's two versions of nc needs this option to say why it has failed, and the other
    # version lacks the option.
    verbose=$(nc --help 2>&1 | grep -q '^[[:space:]]*-v' && echo -v)
    timeout "$patience" nc ${verbose:+"$verbose"} "$1" "$2" -e true
  else
    # shellcheck disable=SC2016 # for bash, whose redirections open connections
    timeout "$patience" bash --norc -c '</dev/tcp/$0/$1' "$1" "$2"
  fi
}

# outcome ADDRESS PORT
outcome() {
  said=$(LC_ALL=C try "$1" "$2" 2>&1 </dev/null)
  case "$? $said" in
  "0 "*) echo open ;;
  # The codes of the timeout of GNU and of BusyBox.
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
