# shellcheck shell=sh
# Finds and fixes what keeps the etcd member NAME on this host from writing. Verbs:
#   room      prints the folder of its data and the free bytes there, the size of its database and
#             its quota, and the hash of the
#             v3 keys of each member at one revision; `alarms`, with nothing behind it if there are
#             none, and not at all if they cannot be read; of a member that does not answer, its
#             error about its data; `gone yes` if there is no data. Changes nothing. Variable: URLS,
#             the client URLs, separated by commas
#   compact   drops old revisions of v3 keys in the whole cluster
#   defrag    returns the space of dropped revisions to the disk, on this member, which does not
#             answer meanwhile
#   disarm    clears the cluster's NOSPACE alarm
# Variable: NAME.
# shellcheck source=lab/hosts/etcd/client.sh
. ./client.sh

# Only root sees the folder of a member that systemd runs as a user of its own.
is_gone() { [ "$(id -u)" = 0 ] && [ ! -e "$STATE/data/member" ]; }

# etcdctl knows the paths of the v3 API in its own version; they changed in 3.3 and in 3.4.
# status FIELD: Revision or DBSize
status() { PATIENCE=3 ctl "$OWN_MEMBER" endpoint status -w fields 2>/dev/null | sed -n "s/^\"$1\" : //p"; }

room() {
  echo "folder $STATE"
  echo "free $(free_bytes)"
  if is_gone; then echo "gone yes"; fi
  know_api "$(program_folder)/etcdctl"
  size=$(status DBSize)
  if [ -z "$size" ]; then
    echo "complaint $(complaint)"
    return
  fi
  echo "database $size"
  if found=$(PATIENCE=3 ctl "$OWN_MEMBER" alarm list 2>/dev/null); then
    echo "alarms $(echo "$found" | alarm_names | paste -sd ' ' -)"
  fi
  echo "quota $(api "$OWN_MEMBER/metrics" | sed -n 's/^etcd_server_quota_backend_bytes //p')"
  PATIENCE=2 ctl "${URLS:?}" endpoint hashkv --rev "$(status Revision)" 2>/dev/null | sed 's/^/hash /' || true
}

compact() { ctl "$OWN_MEMBER" compact --physical "$(status Revision)" >/dev/null 2>&1 || true; }
defrag() { PATIENCE=60 ctl "$OWN_MEMBER" defrag >/dev/null; }
disarm() { ctl "$OWN_MEMBER" alarm disarm >/dev/null; }
