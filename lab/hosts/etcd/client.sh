# shellcheck shell=sh
# How scripts of the lab command use the etcd member NAME on its host: each call of etcdctl and of
# the HTTP API is here, with the certificates of the member if it has any. Variable: NAME.
# shellcheck source=components/etcd-cluster/common.sh
. ../../../components/etcd-cluster/common.sh
# shellcheck source=components/etcd-cluster/http.sh
. ../../../components/etcd-cluster/http.sh

SUBJECT="etcd member $NAME"
# shellcheck disable=SC2034 # used by common.sh
SUPERVISOR=$([ -e "$UNIT_FILE" ] && echo systemd || echo nohup)
# The clusters of labs are cluster stores.
# shellcheck disable=SC2034 # used by common.sh
V2=yes
# shellcheck disable=SC2034 # used by the including scripts
OWN_MEMBER=$(scheme)://127.0.0.1:2379

refuse() {
  echo "$SUBJECT: $1" >&2
  exit 1
}

# The folder of etcd's programs, as the member's script recorded it; without its record those on the
# path.
program_folder() { tail -n 1 "$STATE/program" 2>/dev/null | grep . || dirname "$(command -v etcd || refuse "etcd is not installed")"; }

version() { version_of "$(program_folder)/etcd"; }

# ctl URL ARGUMENT...: etcdctl, v3 API. It waits for PATIENCE seconds, by default 20, times
# SLOWNESS.
ctl() {
  endpoint=$1
  shift
  ask 120 "$(program_folder)/etcdctl" 3 "$endpoint" --dial-timeout "$((2 * ${SLOWNESS:-1}))s" \
    --command-timeout "$((${PATIENCE:-20} * ${SLOWNESS:-1}))s" "$@" </dev/null
}

# api URL: a question to the API that has the v2 keys
api() { http 20 -f "$1"; }

# Puts hashes in the place of values in a JSON answer, so that a list of keys is small whatever they
# hold. Without python3 they stay.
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

# The same from a RangeResponse of etcd's rpc.proto, which etcdctl prints four times as fast as
# JSON. Nothing, unless it is whole.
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

# Prints all keys as JSON, a line for each API. keys PREFIX URL [local]: `local` asks the member
# alone, without a quorum.
keys() { keys_v2 "$@" && keys_v3 "$@"; }
# printf, since echo of sh resolves the backslashes of JSON.
keys_v2() { printf '%s\n' "$1.v2 $(api "$2/v2/keys/?recursive=true$([ -n "${3-}" ] || echo '&quorum=true')" | digested)"; }
keys_v3() {
  if command -v python3 >/dev/null; then format=protobuf reader=digested_range; else format=json reader='cat'; fi
  # An answer that ends after its header would be an empty list, so a failure adds a byte with which
  # no answer ends.
  printf '%s\n' "$1.v3 $({ ctl "$2" get '' --prefix ${3:+--consistency=s} -w "$format" || printf '\377'; } | "$reader")"
}

healthy() { PATIENCE=3 ctl "$1" endpoint health 2>&1 | quorate | grep -q .; }

# await_healthy URL [PID]: waits until a member has a quorum, as long as its process PID lives
await_healthy() {
  end=$(($(date +%s) + ${QUORUM_SEC:-30}))
  until healthy "$1"; do
    if [ "$(date +%s)" -ge "$end" ] || { [ -n "${2-}" ] && ! kill -0 "$2" 2>/dev/null; }; then return 1; fi
    sleep 0.2
  done
}

end_etcd() {
  [ -n "${SCRATCH_PID-}" ] || return 0
  kill "$SCRATCH_PID" 2>/dev/null || true
  timeout 5 tail --pid="$SCRATCH_PID" -s 0.05 -f /dev/null || kill -9 "$SCRATCH_PID" 2>/dev/null || true
  SCRATCH_PID=
}

# What etcd says now of data that is lost, corrupt or of another cluster. It restarts, or repeats
# it, every second. What a member that was stopped has said says nothing about its data.
complaint() {
  if [ "$SUPERVISOR" = systemd ] && [ "$(systemctl is-active "$UNIT")" = inactive ]; then return; fi
  if [ "$SUPERVISOR" = systemd ]; then
    journalctl -u "$UNIT" --since -20s -o cat --no-pager 2>/dev/null
  else
    tail -n 50 "$LOG" 2>/dev/null
  fi | grep -Eo 'cluster ID mismatch|tocommit\([0-9]+\) is out of range|has already been bootstrapped|Its data is gone|crc mismatch|illegal tag|corrupt|invalid database' | tail -n 1
}

# Free bytes of the file system with the data, or with the nearest folder that is there.
free_bytes() {
  place=$(readlink -m "$STATE/data")
  while [ ! -d "$place" ]; do place=$(dirname "$place"); done
  df --output=avail -B1 "$place" | tail -n 1 | tr -d ' '
}
