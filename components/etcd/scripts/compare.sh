# shellcheck source-path=components/etcd/scripts
# Compares the data of etcd members while clients go on writing. etcd hashes only its v3 keys, so
# the v2 keys, in which Docker stores its networks, are listed and compared here.
. ./cluster.sh

# How long one member may need to hash or list its keys, in seconds.
READ_SEC=30

# list_data_groups URLS: prints the URLS of the members with the same data on one line, and the
# largest group first. Fails with the reason if a member's data cannot be read.
list_data_groups() {
  local first_round second_round revision hashes marks fingerprints
  if ! contains "$1" ,; then
    echo "$1"
    return
  fi
  # A compaction can spoil the hashes, and the next attempt then needs a newer revision.
  for _ in 1 2 3; do
    first_round=$(list_member_contents "$1") || return
    second_round=$(list_member_contents "$1") || return
    revision=$(print_highest_revision "$first_round") || return
    hashes=$(list_v3_hashes "$second_round" "$revision") || return
    [ -z "$hashes" ] || break
  done
  [ -n "$hashes" ] || report_unread "$1" "the cluster keeps compacting" || return
  marks=$(list_v2_marks "$first_round$NEWLINE$second_round") || return
  fingerprints=$(echo "$hashes$NEWLINE$marks" | awk '
    !($1 in text) { url[++count] = $1 }
    { text[$1] = text[$1] " " $2 }
    END { for (i = 1; i <= count; i++) print url[i] text[url[i]] }') || return
  list_url_groups "$fingerprints"
}

# list_member_contents URLS: prints "URL revision NUMBER" for each member. A member that serves the
# v2 API also gets the line "URL v2", and "URL key TEXT" for each key. Reading the revision makes
# the member apply every acknowledged write, also of the v2 API.
list_member_contents() {
  local urls url revision v2_keys
  urls=$(list_urls "$1") || return
  for url in $urls; do
    revision=$(print_current_revision "$url") || return
    echo "$url revision $revision"
    v2_keys=$(list_v2_keys "$url") || return
    [ -z "$v2_keys" ] || echo "$v2_keys" | sed "s|^|$url |" || return
  done
}

# print_current_revision URL
print_current_revision() {
  local fields revision=''
  if fields=$(run_etcdctl "$1" 5 get -w fields "$TOKEN_KEY"); then
    revision=$(print_field "$fields" Revision) || return
  fi
  [ -n "$revision" ] || report_unread "$1" "$(print_etcdctl_reason "$fields")" || return
  echo "$revision"
}

# report_unread URLS REASON: always fails.
report_unread() {
  echo "the data of $(print_member_names "$1") cannot be read ($2)" >&2
  return 1
}

# list_v2_keys URL: prints "v2", and then "key TEXT" for each key, with the key's name, value and
# indexes. Prints nothing if the member does not serve the v2 API. A quote inside of a JSON string
# is escaped, so no value can match the patterns.
list_v2_keys() {
  local response
  response=$(run_curl "$READ_SEC" -w '%{http_code}' "$1/v2/keys/?recursive=true" 2>/dev/null) ||
    response=
  case $response in
  *200) echo v2 ;;
  *404) return 0 ;;
  *401) report_unread "$1" "let the v2 user etcd-member, or without TLS the role guest, read /*" || return ;;
  *) report_unread "$1" "the v2 API does not answer" || return ;;
  esac
  response=$(echo "$response" | sed 's/{"key":/\n/g') || return
  echo "$response" | sed -n '/","value":"/ {
    s/\("createdIndex":[0-9]*\)}.*/\1/
    s/,"expiration":"[^"]*"\(,"ttl":-*[0-9]*\)*//
    s/^/key /p
  }'
}

# print_highest_revision CONTENTS
print_highest_revision() {
  echo "$1" | awk '$2 == "revision" && $3 + 0 > highest + 0 { highest = $3 } END { print highest }'
}

# list_v2_marks CONTENTS: CONTENTS are two rounds of list_member_contents. A key that a member has
# in both rounds has existed all the time, so every other member must have listed that key too.
# Prints "URL MARKS", with one mark for each key that some member lacks: + if this member has it.
list_v2_marks() {
  echo "$1" | awk '
    $2 == "v2" { rounds[$1]++ }
    $2 == "key" {
      key = substr($0, length($1) + 6)
      if (++listings[$1, key] == 2) lasting[key]
    }
    END {
      for (url in rounds) if (rounds[url] == 2) marks[url] = ""
      for (key in lasting) {
        is_missing = 0
        for (url in marks) if (!((url, key) in listings)) is_missing = 1
        if (!is_missing) continue
        for (url in marks) marks[url] = marks[url] ((url, key) in listings ? "+" : "-")
      }
      for (url in marks) if (marks[url] != "") print url, marks[url]
    }'
}

# list_v3_hashes CONTENTS REVISION: prints "URL HASH" for each member, or nothing unless the hashes
# cover the same revisions. REVISION suits a busy cluster. An idle cluster may have compacted
# REVISION, and is hashed at its newest revision, which etcd calls 0.
list_v3_hashes() {
  local revisions wanted_revision hashes scope_count
  revisions=$(echo "$1" | awk '$2 == "revision" { print $1 "=" $3 }') || return
  for wanted_revision in "$2" 0; do
    hashes=$(list_hashes_at "$revisions" "$2" "$wanted_revision") || return
    scope_count=$(echo "$hashes" | awk '$3 && !seen[$3]++ { count++ } END { print count + 0 }') ||
      return
    if [ "$scope_count" -le 1 ] && ! contains "$hashes" compacted; then
      echo "$hashes"
      return
    fi
  done
}

# list_hashes_at REVISIONS LEAST WANTED: prints "URL HASH SCOPE" for each URL=REVISION. A member
# below the revision LEAST lacks a write. A member applies no write while it hashes its keys, so the
# members take turns.
list_hashes_at() {
  local entry url revision hash
  for entry in $1; do
    url=${entry%=*}
    revision=${entry##*=}
    hash=only-$revision
    if [ "$revision" -ge "$2" ]; then hash=$(print_v3_hash "$url" "$3") || return; fi
    echo "$url $hash"
  done
}

# print_v3_hash URL REVISION: prints the hash and the range of revisions that the hash covers, or
# the word "compacted".
print_v3_hash() {
  local output hash first_revision last_revision="$2"
  if ! output=$(run_etcdctl "$1" "$READ_SEC" endpoint hashkv --rev "$2" -w json); then
    contains "$output" "has been compacted" ||
      report_unread "$1" "$(print_etcdctl_reason "$output")" || return
    echo compacted
    return
  fi
  hash=$(print_json_number "$output" hash) || return
  first_revision=$(print_json_number "$output" compact_revision) || return
  if [ "$2" = 0 ]; then last_revision=$(print_json_number "$output" revision) || return; fi
  echo "$hash $first_revision..$last_revision"
}

# print_json_number JSON NAME: etcdctl leaves out a field whose value is 0.
print_json_number() {
  local number
  number=$(echo "$1" | sed -n "s/.*\"$2\":\\(-*[0-9]*\\).*/\\1/p") || return
  echo "${number:-0}"
}

# print_difference GROUPS: says which members differ from the first of the GROUPS.
print_difference() {
  local urls group first_group='' other_groups=''
  for urls in $1; do
    group="$(print_member_names "$urls") ($(print_contents "${urls%%,*}"))"
    if [ -z "$first_group" ]; then
      first_group=$group
    else
      other_groups="${other_groups:+$other_groups and of }$group"
    fi
  done
  echo "the data of $other_groups differs from the data of $first_group"
}

# print_contents URL: prints a member's revision and its numbers of keys, for a person to choose by.
print_contents() {
  local fields v2_keys
  if ! fields=$(run_etcdctl "$1" 5 get '' --prefix --keys-only --limit 1 -w fields); then
    echo "contents unknown"
    return
  fi
  v2_keys=$(list_v2_keys "$1" 2>/dev/null) || v2_keys=
  echo "revision $(print_field "$fields" Revision), v3 keys: $(print_field "$fields" Count)${v2_keys:+, v2 keys: $(select_lines "$v2_keys" -c '^key ')}"
}
