# shellcheck source-path=lab/hosts/etcd
# Shared etcd client functions for the scripts that the `lab` command runs on an etcd member's host.
# The functions call etcdctl and etcd's HTTP API, with the member's TLS certificates if the member
# has any. Variables:
#   NAME  the name of the etcd member on this host
. ../../../components/etcd/scripts/storage.sh
. ../../../components/etcd/scripts/http.sh

SUBJECT="etcd member $NAME"
# shellcheck disable=SC2034 # used by common.sh
SUPERVISOR=$([ -e "$UNIT_FILE" ] && echo systemd || echo nohup)
# Every etcd cluster that a lab creates is a Docker cluster store, which needs etcd's v2 API, so
# that API is always enabled.
# shellcheck disable=SC2034 # used by common.sh
V2=yes
# shellcheck disable=SC2034 # used by the including scripts
OWN_MEMBER=$(print_scheme)://127.0.0.1:2379

refuse() {
  echo "$SUBJECT: $1" >&2
  exit 1
}

# program_folder: prints the directory of the etcd binaries, as recorded by the script that set up
# the member. Without that record, prints the directory of the etcd found on PATH.
program_folder() { tail -n 1 "$STATE/program" 2>/dev/null | grep . || dirname "$(command -v etcd || refuse "etcd is not installed")"; }

version() { print_etcd_version "$(program_folder)/etcd"; }

# ctl URL ARGUMENT...: runs etcdctl with the v3 API against URL. The command times out after
# PATIENCE seconds (default: 20) multiplied by SLOWNESS.
ctl() {
  endpoint=$1
  shift
  call_etcdctl 120 "$(program_folder)/etcdctl" 3 "$endpoint" --dial-timeout "$((2 * ${SLOWNESS:-1}))s" \
    --command-timeout "$((${PATIENCE:-20} * ${SLOWNESS:-1}))s" "$@" </dev/null
}

# api URL: sends a request to etcd's HTTP API, which serves the v2 keys, and prints the response.
api() { run_curl 20 -f "$1"; }

# digested: replaces each value in etcd's JSON response on stdin with the value's SHA-256 hash, so
# that a key listing stays small however large the values are. Without python3, the response passes
# through unchanged.
digested() {
  if ! command -v python3 >/dev/null; then
    cat
    return
  fi
  python3 -I -c '
import hashlib, json, sys
def digested(item):
    if isinstance(item.get("value"), str):
        item["sha256"] = hashlib.sha256(item.pop("value").encode()).hexdigest()
    return item
json.dump(json.load(sys.stdin, object_hook=digested), sys.stdout)
' 2>/dev/null
}

# digested_range: converts a protobuf RangeResponse (etcd's rpc.proto) on stdin to JSON, with each
# value replaced by its SHA-256 hash. etcdctl prints protobuf four times as fast as JSON. Prints
# nothing if the response is incomplete.
digested_range() {
  python3 -I -c '
import base64, hashlib, io, json, sys
def number(stream):
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte - 128 + 128 * number(stream)
def fields(stream):
    while stream.peek(1):
        tag, value = number(stream), number(stream)
        yield tag >> 3, stream.read(value) if tag & 7 == 2 else value
HEADER, KVS, COUNT = 1, 2, 4
KEY, MOD_REVISION, VALUE, LEASE = 1, 3, 5, 6
kvs, rest = [], {}
for field, content in fields(sys.stdin.buffer):
    if field != KVS:
        rest[field] = content
        continue
    kv = dict(fields(io.BufferedReader(io.BytesIO(content))))
    kvs.append({"key": base64.b64encode(kv[KEY]).decode(), "mod_revision": kv[MOD_REVISION], "lease": kv.get(LEASE, 0),
                "sha256": hashlib.sha256(base64.b64encode(kv.get(VALUE, b""))).hexdigest()})
if HEADER in rest and rest.get(COUNT, 0) == len(kvs):
    print(json.dumps({"kvs": kvs}))
' 2>/dev/null
}

# keys PREFIX URL [local]: prints all etcd keys as JSON, on one line for the v2 API and one for the
# v3 API. With `local`, reads only the member's own data, which needs no quorum.
keys() { keys_v2 "$@" && keys_v3 "$@"; }
# Use printf, because the `echo` of sh would interpret the backslash escapes in the JSON.
keys_v2() { printf '%s\n' "$1.v2 $(api "$2/v2/keys/?recursive=true$([ -n "${3-}" ] || echo '&quorum=true')" | digested)"; }
keys_v3() {
  if command -v python3 >/dev/null; then format=protobuf reader=digested_range; else format=json reader='cat'; fi
  # A response that is cut off after its header would look like an empty key list. So if etcdctl
  # fails, append a byte that no valid response ends with, which makes parsing fail.
  printf '%s\n' "$1.v3 $({ ctl "$2" get '' --prefix ${3:+--consistency=s} -w "$format" || printf '\377'; } | "$reader")"
}

healthy() {
  local output
  output=$(PATIENCE=3 ctl "$1" endpoint health 2>&1) || : # An alarm fails the command too.
  list_quorate_urls "$output" | grep -q .
}

# await_healthy URL [PID]: waits until the etcd member at URL has a quorum. Fails after QUORUM_SEC
# seconds (default: 30), or as soon as the process PID exits.
await_healthy() {
  end=$(($(date +%s) + ${QUORUM_SEC:-30}))
  until healthy "$1"; do
    if [ "$(date +%s)" -ge "$end" ] || { [ -n "${2-}" ] && ! kill -0 "$2" 2>/dev/null; }; then return 1; fi
    sleep 0.2
  done
}
