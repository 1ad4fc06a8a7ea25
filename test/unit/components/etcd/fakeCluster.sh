# Answers the requests of the etcd scripts from files (see fakeCluster.ts). The folder MEMBERS_AT
# has a subfolder for each member that listens, and a file in that subfolder for each property.

# Keeps the tests quick.
sleep() { :; }

print_etcdctl_path() { echo etcdctl; }
print_api_variable() { :; }

# read_fake_member URL: sets `at` to the member's folder. Fails if the member does not listen.
read_fake_member() {
  at=${1#*//}
  at=${MEMBERS_AT:?}/${at%%:*}
  [ -d "$at" ]
}

run_etcdctl_on_input() {
  local urls="$1"
  local url
  shift 2
  if [ "$*" = "endpoint health" ]; then
    for url in $(list_urls "$urls"); do
      if read_fake_member "$url" && [ ! -e "$at/noQuorum" ]; then echo "$url is healthy"; fi
    done
    return
  fi
  if ! read_fake_member "${urls%%,*}" || [ -e "$at/noQuorum" ]; then
    echo "Error: context deadline exceeded"
    return 1
  fi
  if [ -e "$at/fails" ] && contains "$*" "$(cat "$at/fails")"; then
    echo "Error: $(cat "$at/error")"
    return 1
  fi
  answer_etcdctl "$@"
}

answer_etcdctl() {
  local id
  case $* in
  "member list -w fields")
    echo "\"ClusterID\" : $(cat "$at/cluster")"
    sed 's/^/"ID" : /' "$at/members"
    ;;
  "member list")
    while read -r id; do
      echo "$id, started, $id, http://$id:2380, http://$id:2379, false"
    done <"$at/members"
    ;;
  "get --print-value-only dockernet/token") cat "$at/token" ;;
  "put dockernet/token "*) echo "$3" >"$at/token" ;;
  get*) printf '"Revision" : %s\n"Count" : 1\n' "$(cat "$at/revision")" ;;
  "endpoint hashkv --rev 0 "*) print_fake_hash "$(cat "$at/revision")" ;;
  "endpoint hashkv"*)
    if [ "$4" -le "$(cat "$at/compacted")" ]; then
      echo "Error: etcdserver: mvcc: required revision has been compacted"
      return 1
    fi
    print_fake_hash "$4"
    ;;
  "alarm list") sed 's/^./memberID:1 alarm:&/' "$at/alarms" ;;
  "alarm disarm") for id in "$MEMBERS_AT"/*/alarms; do : >"$id"; done ;;
  esac
}

print_fake_hash() {
  echo "[{\"HashKV\":{\"header\":{\"revision\":$1},\"hash\":$(cat "$at/hash"),\"compact_revision\":$(cat "$at/compacted")}}]"
}

run_curl() {
  local url
  for url; do :; done
  read_fake_member "$url" || return
  case $url in
  */version) echo 0.001 ;;
  */metrics) print_fake_answer metrics ;;
  */v2/keys/*) print_fake_answer v2 ;;
  esac
}

# print_fake_answer PROPERTY: the property PROPERTYLater, if any, answers from the second request on.
print_fake_answer() {
  cat "$at/$1"
  if [ -e "$at/$1Later" ]; then mv "$at/$1Later" "$at/$1"; fi
}
