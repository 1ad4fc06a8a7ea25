# shellcheck shell=sh
# Runs after each start of an engine with a cluster store, with its unit's INVOCATION_ID (ExecStartPost in the drop-in of
# engine.sh). After a crash of the host, or a stop during which etcd lost its quorum, the engine or the store still list endpoints
# of containers whose network namespaces are gone.
# shellcheck source=components/cluster-store-engine/endpoints.sh
. ./endpoints.sh
# shellcheck source=components/cluster-store-engine/unrestored.sh
. ./unrestored.sh

# What the engine says of an endpoint in the store, which it never removes.
TAKEN="already exists in network"

ready=$(date +%s.%N)
said=$(print_engine_log)

# After an up the engine leaves containers running when it stops (lend_live_restore in restart.sh). Its next start stops them as if
# by hand, before anyone can do that, and keeps those with the policy unless-stopped down.
stopped_at_start() {
  began=$(journalctl -q "_SYSTEMD_INVOCATION_ID=$INVOCATION_ID" -o short-unix | sed -n '1s/ .*//p')
  # Without the time, a container that someone stopped long ago would look the same.
  [ -n "$began" ] || return 0
  timeout 20 docker ps --all --quiet --filter status=exited |
    xargs -r timeout 20 docker inspect --format '{{.Id}} {{.HostConfig.RestartPolicy.Name}} {{.State.FinishedAt}}' |
    while read -r id policy time; do
      ended=$(date -d "$time" +%s.%N)
      if [ "$policy" = unless-stopped ] && [ "$(printf '%s\n' "$ready" "$ended" "$began" | sort -g | sed -n 2p)" = "$ended" ]; then echo "$id"; fi
    done
}
for container in $(stopped_at_start); do timeout 60 docker start "$container" >/dev/null; done

case $said in *"$TAKEN"*) ;; *) is_unrestored "$said" || exit 0 ;; esac

of_this_engine
release_endpoints ""

if mark_if_unrestored; then
  # If both hosts crashed and etcd is slow, that happens some times in a row, which takes longer each time.
  failures=$(unrestored_starts)
  if [ "$failures" -le 24 ]; then
    sleep $((failures < 6 ? failures : 6))
    systemctl --no-block restart docker.service
  fi
else
  for container in $(printf '%s\n' "$said" | sed -n "s/.*failed to start container.* container=\([0-9a-f]*\) .*$TAKEN.*/\1/p"); do
    timeout 60 docker start "$container" >/dev/null
  done
fi
