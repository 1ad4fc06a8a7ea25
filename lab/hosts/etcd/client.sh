# shellcheck source-path=lab/hosts/etcd
# Shared etcd client functions for the scripts that a command runs on an etcd member's host. The
# functions call etcdctl and etcd's HTTP API, with the member's TLS certificates if the member has
# any. They read the member's settings from the command line that the member was last started with.
#
# Variables:
#   NAME     the name of the etcd member on this host
#   SIZE_MB  the size of the data that the script works on; 0 by default
. ../../../components/etcd/scripts/storage.sh
. ../../../components/etcd/scripts/ownQuorum.sh

SUBJECT="etcd member $NAME"
# shellcheck disable=SC2034 # used by common.sh
SUPERVISOR=$([ -e "$UNIT_FILE" ] && echo systemd || echo nohup)
# How long etcd may take to read or write all of the data.
LONG_SEC=$(((30 + ${SIZE_MB:-0} / 2) * ${SLOWNESS:-1}))

refuse() {
  echo "$SUBJECT: $1" >&2
  exit 1
}

# flag NAME: prints the value of one of the member's flags, or nothing.
flag() { print_last_command | sed -n "s/.* --$1[ =]\([^ ]*\).*/\1/p"; }

own_port=$(flag advertise-client-urls)
own_port=${own_port##*:}
# A member that was never started has no port, and etcd's default port may belong to another cluster.
# Nothing listens on port 0.
OWN_MEMBER=$(print_scheme)://127.0.0.1:${own_port:-0}
OWN_PEER=$(flag listen-peer-urls)

# program_folder: prints the directory of the etcd binaries, as recorded by the script that set up
# the member. Without that record, prints the directory of the etcd found on PATH.
program_folder() { tail -n 1 "$STATE/program" 2>/dev/null | grep . || dirname "$(command -v etcd || refuse "etcd is not installed")"; }

version() { print_etcd_version "$(program_folder)/etcd"; }

# Succeeds if the member serves the v2 API, which only etcd 3.3 does by default.
serves_v2() {
  local command_line
  command_line=$(print_last_command) || exit
  case $command_line in
  *--enable-v2=false*) return 1 ;;
  *--enable-v2*) return 0 ;;
  esac
  [ "$(print_minor_version "$(version)")" = 3 ]
}

# ctl URL ARGUMENT...: runs etcdctl with the v3 API against URL. The command times out after
# PATIENCE seconds (default: 20) multiplied by SLOWNESS.
ctl() { ctl_on_input "$@" </dev/null; }

ctl_on_input() {
  local url="$1" limit_sec="$((${PATIENCE:-20} * ${SLOWNESS:-1}))" dial_sec="$((2 * ${SLOWNESS:-1}))"
  shift
  call_etcdctl "$((limit_sec + dial_sec + 5))" "$(program_folder)/etcdctl" 3 "$url" \
    --dial-timeout "${dial_sec}s" --command-timeout "${limit_sec}s" "$@"
}

# print_status_field URL NAME: prints a field of the member's status. Fails without an answer.
print_status_field() {
  local fields
  fields=$(PATIENCE=5 ctl "$1" endpoint status -w fields) || return
  echo "$fields" | sed -n "s/^\"$2\" : //p"
}

# api URL ARGUMENT...: sends a request to etcd's HTTP API, which serves the v2 keys, and prints the
# response.
api() { run_curl "$LONG_SEC" -f "$@"; }

# Prints the fact `quorum`: yes, no, or unknown if the host cannot tell.
print_quorum_fact() {
  local quorum
  quorum=$(print_own_quorum "$OWN_MEMBER" "$OWN_PEER" 2>/dev/null) || quorum=unknown
  echo "quorum $quorum"
}

# await_healthy URL [PID]: waits until the etcd member at URL has a quorum. Fails after LONG_SEC
# seconds, or as soon as the process PID exits.
await_healthy() {
  local deadline
  deadline=$(print_deadline "$LONG_SEC")
  until is_healthy "$1" "$((2 * ${SLOWNESS:-1}))"; do
    if is_past "$deadline" || { [ -n "${2-}" ] && ! kill -0 "$2" 2>/dev/null; }; then return 1; fi
    sleep 0.2
  done
}

await_own() { await_healthy "$OWN_MEMBER" || refuse "it has no quorum; its last lines: $(print_last_log_lines | tail -n 3)"; }

# Prints the size of the member's database in bytes, or 0 if the member has none.
print_database_bytes() {
  if [ -e "$STATE/data/member/snap/db" ]; then stat -L -c %s "$STATE/data/member/snap/db"; else echo 0; fi
}
