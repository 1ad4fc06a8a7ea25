# Runs on the workstation. Starts a station on each host of an overlay, lets each station connect to
# the earlier stations, and removes the stations.
#
# For each NUMBER, the caller defines `script_NUMBER`, which prints station.sh with its variables,
# and `host_NUMBER`, which runs its standard input on that host.

on() { { "script_$1" && echo "{ $2; } </dev/null"; } | "host_$1"; }

finish_all() {
  for host in $hosts; do on "$host" finish & done
  wait
}

# prove NUMBER...
prove() {
  hosts=$*
  trap finish_all EXIT
  trap 'exit 1' HUP INT TERM
  stations=
  for host; do
    said=$(on "$host" start)
    address=$(printf '%s\n' "$said" | sed -n 's/.*<dockernet:address> \([0-9.]*\)$/\1/p')
    if [ -z "$address" ]; then
      printf '%s\n' "$said"
      continue
    fi
    for station in $stations; do on "$host" "try ${station%=*}-$host ${station#*=}" & done
    stations="$stations $host=$address"
  done
  wait
}
