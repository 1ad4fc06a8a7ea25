# reach ADDRESS PORT...: prints a line `ADDRESS:PORT RESULT` for each pair. RESULT is open, refused,
# silent, or unclear if the failure says nothing about the other machine.
reach() {
  while [ "$#" -ge 2 ]; do
    echo "$1:$2 $(connection_to "$1" "$2")" &
    shift 2
  done
  wait
}

connection_to() {
  code=0
  # shellcheck disable=SC2016 # bash expands the arguments
  said=$(timeout 5 bash --norc -c '</dev/tcp/$0/$1' "$1" "$2" 2>&1 </dev/null) || code=$?
  case "$code $said" in
  "0 "*) echo open ;;
  *"Connection refused"*) echo refused ;;
  "124 "* | *"timed out"* | *"No route to host"*) echo silent ;;
  *) echo unclear ;;
  esac
}
