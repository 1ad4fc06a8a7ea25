# Runs a host script while one of its program calls fails (see failingCalls.ts). A folder of shims
# comes first on the script's PATH. A shim records its call, and then runs the real program or fails.
#
# Variables:
#   TRIAL  a folder for the shims, the script and the results of its last run

# set_up SCRIPT CODE: CODE is the part of SCRIPT that travels compressed.
set_up() {
  rm -rf "${TRIAL:?}"
  (umask 077 && mkdir -p "$TRIAL/shims")
  printf '%s\n' "$1" >"$TRIAL/script"
  printf '%s\n' "$2" >"$TRIAL/code"
  write_shim >"$TRIAL/shim"
  chmod +x "$TRIAL/shim"
  # `timeout docker …` counts as a call of docker. Scripts write the path of dockerd into units.
  for name in $(list_programs | grep -Fvx -e timeout -e dockerd); do
    ln "$TRIAL/shim" "$TRIAL/shims/$name"
  done
}

# Prints the programs on PATH that the script mentions.
list_programs() {
  grep -hoE '[A-Za-z][A-Za-z0-9_.-]*' "$TRIAL/script" "$TRIAL/code" | sort -u | while read -r word; do
    case $(command -v "$word") in /*) echo "$word" ;; esac
  done
}

# A shim numbers the calls of its program. With `set -C`, parallel calls get different numbers.
write_shim() {
  echo "#!/bin/sh"
  echo "TRIAL=$TRIAL"
  cat <<'SHIM'
name=${0##*/}
number=1
set -C
until { printf '%s\n' "$name $*" >"$TRIAL/calls/$name.$number"; } 2>/dev/null; do
  [ -d "$TRIAL/calls" ] || exit 125
  number=$((number + 1))
done
if [ "$name.$number" != "$FAILING_CALL" ]; then
  PATH=${PATH#*"$TRIAL/shims:"} exec "$name" "$@"
fi
echo "$name: injected failure" >&2
# For these programs, exit code 1 is an answer and no failure.
case $name in
grep | cmp | diff | pgrep | dpkg-query) exit 2 ;;
iptables | ip6tables | iptables-legacy | ip6tables-legacy | iptables-nft | ip6tables-nft) exit 4 ;;
esac
exit 1
SHIM
}

# run_verb VERB [CALL]: runs the script while CALL, such as grep.3, fails. Prints `KEY VALUE` lines.
run_verb() {
  rm -rf "$TRIAL/calls"
  mkdir "$TRIAL/calls"
  FAILING_CALL=${2-} PATH=$TRIAL/shims:$PATH timeout -k 5 240 /bin/sh -s -- "$1" \
    <"$TRIAL/script" >"$TRIAL/out" 2>"$TRIAL/err"
  echo "code $?"
  sed 's/^/out /' "$TRIAL/out"
  sed 's/^/err /' "$TRIAL/err"
  awk 'FNR == 1 { call = FILENAME; sub(".*/", "", call); print "call", call, substr($0, 1, 120) }' \
    "$TRIAL"/calls/*
  list_host 2>/dev/null | sed 's/^/host /'
}

# Prints a line for each process, engine object, rule and file that a script could restart, delete
# or damage.
list_host() {
  systemctl show --property Id,InvocationID docker.service 'dockernet-*.service' | paste - - -
  iptables -S
  ip6tables -S
  if command -v docker >/dev/null; then
    timeout 20 docker ps --all --quiet |
      xargs -r timeout 20 docker inspect --format '{{.Name}} {{.Id}} {{.State.Pid}}'
    timeout 20 docker network ls --format '{{.Name}} {{.ID}}'
    timeout 20 docker info --format '{{.Swarm.NodeID}} {{.Swarm.ControlAvailable}}'
  fi
  set -- /etc/dockernet* /etc/docker /etc/systemd/system /var/lib/dockernet* \
    /var/lib/private/dockernet* /usr/local/lib/dockernet*
  # etcd changes the files in its folder `data` all the time.
  find "$@" -name data -prune -print -o -type f -size -1024k -exec cksum {} + -o -print
  find /usr/local -maxdepth 2
}

tear_down() { rm -rf "${TRIAL:?}"; }
