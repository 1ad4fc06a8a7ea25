# shellcheck source-path=components/etcd/scripts
# Reads from the write-ahead log which member, and which cluster, the data of the etcd member NAME
# belongs to. The ids do not depend on the member's address, and need no running etcd.
. ./common.sh

# Both functions print nothing if there is no data.
print_member_id() { print_id_in_log 1; }
print_cluster_id_of_data() { print_id_in_log 2; }

# print_id_in_log FIELD: prints a field of the log's second record in hexadecimal (walpb.Record and
# etcdserverpb.Metadata in etcd's sources).
print_id_in_log() {
  local field="$1"
  local bytes
  set -- "$STATE"/data/member/wal/*.wal
  [ -e "$1" ] || return 0
  bytes=$(od -An -v -tu1 -N 64 "$1") || return
  # `at` skips the first record, and the type and the checksum of the second record. An id is a
  # varint of 64 bits, which no number of awk can hold, so it is converted as a string of bits.
  echo "$bytes" | awk -v field="$field" '
    { for (i = 1; i <= NF; i++) byte[count++] = $i }
    END {
      if (count < 64) exit
      at = 8 + byte[0] + byte[7] % 128 + 11
      while (byte[at] >= 128) at++
      at += 4
      if (field == 2) {
        while (byte[at] >= 128) at++
        at += 2
      }
      do {
        for (bit = 1; bit < 128; bit *= 2) bits = (int(byte[at] / bit) % 2) bits
      } while (byte[at++] >= 128)
      while (length(bits) % 4) bits = 0 bits
      for (i = 1; i <= length(bits); i += 4) {
        digit = 0
        for (j = 0; j < 4; j++) digit = 2 * digit + substr(bits, i + j, 1)
        id = id sprintf("%x", digit)
      }
      sub(/^0+/, "", id)
      print id
    }'
}
