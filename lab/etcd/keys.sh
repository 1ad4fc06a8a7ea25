# shellcheck source-path=lab/etcd
# Lists the keys of an etcd member, for keys.ts. A listing has these lines:
#   keys
#   v2 JSON  all v2 keys, as etcd sends them; only if the member serves the v2 API
#   v3 JSON  one line for each v3 key, in the order of the keys' bytes
#   listed   or `unlisted` if the member has not sent all keys
#
# With python3, the SHA-256 hash of a value stands in place of the value, which keeps a listing
# small. Without python3, the workstation computes the hashes.
. ../hosts/etcd/client.sh

# etcd builds a whole response in memory, so the v3 keys are read in pages of about this size.
PAGE_BYTES=32000000
MOST_KEYS_IN_PAGE=50000
# Marks a command's failure in a pipeline. Neither base64 nor a number has this character.
GAP='!'

# list_keys URL [local]: with `local`, reads only the member's own data, which needs no quorum.
list_keys() {
  echo keys
  if is_serving "$1" && print_v2_line "$@" && print_v3_lines "$@"; then echo listed; else echo unlisted; fi
}

# is_serving URL: until its first quorum, etcd accepts a request and lets it wait.
is_serving() { print_status_field "$1" DBSize >/dev/null; }

print_v2_line() {
  local response query='recursive=true&quorum=true'
  serves_v2 || return 0
  [ -z "${2-}" ] || query='recursive=true'
  response=$({ api "$1/v2/keys/?$query" || echo "$GAP"; } | hash_v2_values) || return
  case $response in *"$GAP") return 1 ;; esac
  echo "v2 $response"
}

hash_v2_values() {
  if ! command -v python3 >/dev/null; then
    tr -d '\n'
    return
  fi
  python3 -I -c '
import hashlib, json, sys
def hashed(item):
    if isinstance(item.get("value"), str):
        item["sha256"] = hashlib.sha256(item.pop("value").encode()).hexdigest()
    return item
json.dump(json.load(sys.stdin, object_hook=hashed), sys.stdout)
' 2>/dev/null
}

print_v3_lines() {
  local url="$1" consistency="${2:+--consistency=s}" first_key='\x00'
  local limit summary
  limit=$(print_page_limit "$url" "$consistency") || return
  while :; do
    # An argument cannot have a NUL byte, but a key in the text of a transaction can.
    summary=$(relay_page "$url" "get $consistency --from-key --limit $limit -- \"$first_key\"" 4>&1 >&5) || return
    case $summary in *"$GAP"*) return 1 ;; esac
    [ "${summary%% *}" -ge "$limit" ] || return 0
    first_key=$(print_next_key "${summary#* }") || return
  done 5>&1
}

# print_page_limit URL CONSISTENCY: prints how many keys of the average size fill a page.
print_page_limit() {
  local fields count bytes limit
  # shellcheck disable=SC2086 # a flag or none
  fields=$(ctl "$1" get '' --prefix --keys-only --limit 1 $2 -w fields) || return
  count=$(echo "$fields" | sed -n 's/^"Count" : //p') || return
  bytes=$(print_status_field "$1" DBSize) || return
  limit=$((1 + ${count:?} * PAGE_BYTES / (1 + ${bytes:?})))
  echo "$((limit < MOST_KEYS_IN_PAGE ? limit : MOST_KEYS_IN_PAGE))"
}

# relay_page URL REQUEST: prints the lines of a page. Prints the number of its keys and its last key
# to the descriptor 4. etcdctl prints protobuf four times as fast as JSON.
relay_page() {
  local format=json reader=split_json_page
  if command -v python3 >/dev/null; then format=protobuf reader=hash_protobuf_page; fi
  printf '\n%s\n\n\n' "$2" |
    { PATIENCE=$LONG_SEC ctl_on_input "$1" txn -w "$format" || echo "$GAP" >&4; } |
    { "$reader" || echo "$GAP" >&4; } |
    awk '/^"key":/ { print "v3 {" $0 "}"; count++; last = $0 }
      END { split(last, words, "\""); print count + 0, words[4] >"/dev/stderr" }' 2>&4
}

# A reader prints the fields of each key's object on one line. In etcdctl's JSON, such an object has
# no other object inside, and base64 has no braces.
split_json_page() { tr '{}' '[\n*]'; }

# Reads a TxnResponse of etcd's rpc.proto.
hash_protobuf_page() {
  python3 -I -c '
import base64, hashlib, sys
def number(data, at):
    value = shift = 0
    while data[at] > 127:
        value, shift, at = value | data[at] - 128 << shift, shift + 7, at + 1
    return value | data[at] << shift, at + 1
def fields(data, at=0):
    while at < len(data):
        tag, at = number(data, at)
        value, at = number(data, at)
        if tag & 7 == 2:
            value, at = data[at:at + value], at + value
        yield tag >> 3, value
RESPONSE, RANGE, KVS = 3, 1, 2
KEY, MOD_REVISION, VALUE, LEASE = 1, 3, 5, 6
response = dict(fields(memoryview(sys.stdin.buffer.read())))[RESPONSE]
for field, content in fields(dict(fields(response))[RANGE]):
    if field == KVS:
        kv = dict(fields(content))
        key, value = base64.b64encode(kv[KEY]).decode(), base64.b64encode(kv.get(VALUE, b""))
        print("\"key\":\"%s\",\"mod_revision\":%d,\"lease\":%d,\"sha256\":\"%s\""
              % (key, kv[MOD_REVISION], kv.get(LEASE, 0), hashlib.sha256(value).hexdigest()))
' 2>/dev/null
}

# print_next_key KEY: KEY is in base64. Prints the least key after KEY, in the escapes of Go.
print_next_key() {
  local hex
  hex=$(echo "$1" | base64 -d | od -An -v -tx1 | tr -d ' \n') || return
  [ -n "$hex" ] || return 1
  echo "${hex}00" | sed 's/../\\x&/g'
}
