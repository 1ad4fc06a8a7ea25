# shellcheck shell=sh
# Configures this host's Docker engine to store its networks in an etcd cluster, by adding a systemd
# drop-in to docker.service.
#
# Verbs, in addition to the standard verbs of verbs.sh:
#   look NAME...  runs read-only checks (look.sh): engine, settings, and store, which needs OWNER
#   owned         prints the owner of this host's cluster store configuration (owned.sh); needs no
#                 variables
#
# Variables of check and up:
#   ENDPOINT              client URL of an etcd member
#   CLUSTER               token of the etcd cluster
#   ADDRESS, PORT         address and port that the engine advertises to the other engines
#   BOOT_SEC              how long a starting engine waits for etcd, in seconds
#   LAUNCH, STARTED       text of launch.sh and started.sh, which docker.service runs
#   CA, CERTIFICATE, KEY  TLS credentials in PEM; all empty for an endpoint without TLS
#   LISTEN                additional sockets for the engine to listen on; may be empty
#   OWNER                 project/stack. down also reads OWNER, and removes any owner's
#                         configuration if OWNER is unset
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/host-script/look.sh
. ../host-script/look.sh
# shellcheck source=components/host-script/owned.sh
. ../host-script/owned.sh
# shellcheck source=components/host-script/shown.sh
. ../host-script/shown.sh
# shellcheck source=components/cluster-store-engine/daemon.sh
. ./daemon.sh
# shellcheck source=components/cluster-store-engine/unrestored.sh
. ./unrestored.sh
# shellcheck source=components/cluster-store-engine/restart.sh
. ./restart.sh
# shellcheck source=components/host-script/gossip.sh
. ../host-script/gossip.sh
# shellcheck source=components/cluster-store-engine/gwbridge.sh
. ./gwbridge.sh
# shellcheck source=components/etcd-cluster/etcdctl.sh
. ../etcd-cluster/etcdctl.sh

SUBJECT="cluster store of this host's Docker engine"
DROP_INS=/etc/systemd/system/docker.service.d
DROP_IN=$DROP_INS/zz-dockernet-cluster-store.conf # the last of them, since it continues the others' command line
STATE=/var/lib/dockernet-cluster-store
CERTIFICATES=$STATE/certificates
LAUNCH_SCRIPT=$STATE/launch.sh
STARTED_SCRIPT=$STATE/started.sh
ANSWER_SEC=${LOOK_SEC:-20}

info() { timeout "$ANSWER_SEC" docker info --format "$1" 2>/dev/null; }
# etcd API ARGUMENT...: runs etcdctl against ENDPOINT with API version 2 or 3.
etcd() {
  version_of_api=$1
  shift
  ask 10 etcdctl "$version_of_api" "${ENDPOINT:?}" "$@" </dev/null 2>/dev/null
}
store_url() { echo "etcd://${ENDPOINT#*://}"; }

# Succeeds if the engine is older than 23.0 and so supports cluster stores. If $version is not
# numeric, the API version $api decides: Docker 23.0 introduced API 1.42.
has_stores() {
  major=$(printf '%s\n' "$version" | sed -n 's/^v\{0,1\}\([1-9][0-9]*\)\..*/\1/p')
  minor=$(printf '%s\n' "$api" | sed -n 's/^1\.\([0-9]\{1,\}\)$/\1/p')
  if [ -n "$major" ]; then [ "$major" -le 20 ]; else [ "${minor:-42}" -lt 42 ]; fi
}

# Prints an error message if a cluster store is configured but Docker has been upgraded to 23.0 or
# later; fails otherwise. Reads the version from the dockerd binary, because the old version keeps
# running until the next restart.
upgrade_problem() {
  [ -e "$DROP_IN" ] || return
  # shellcheck disable=SC2046 # the words of a command
  upgraded=$(version_without_stores $(sed -n 's/^ExecStart=//p' "$DROP_IN")) || return
  echo "Docker was upgraded to $upgraded, and has had no cluster stores since 23.0; reinstall 20.10, or remove the overlay (the lab etcd in its place keeps the keys)"
}

# put_script PATH TEXT: replaces a script atomically, because the old script may still be running.
put_script() {
  printf '%s\n' "$2" >"$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
}

# add_scripts FILE: installs dockerd's wrapper (launch.sh) and post-start script (started.sh), and
# edits the systemd drop-in FILE to start dockerd through launch.sh. Prefixes of the ExecStart
# command (-, +, ! and :) are systemd options, so they stay in front.
add_scripts() {
  mkdir -p "$STATE"
  put_script "$LAUNCH_SCRIPT" "${LAUNCH:?}"
  put_script "$STARTED_SCRIPT" "${STARTED:?}"
  grep -Fq "$LAUNCH_SCRIPT" "$1" ||
    sed -i -e "/^ExecStart=./s|=[-+!:]*|&/bin/sh $LAUNCH_SCRIPT |" -e '/^ExecStart=./a SyslogIdentifier=dockerd' "$1"
}

start_engine() {
  # A systemd drop-in written by an earlier dockernet release starts dockerd without the wrapper
  # launch.sh. Add the wrapper to the drop-in, which needs no restart of Docker.
  if [ -e "$DROP_IN" ]; then
    add_scripts "$DROP_IN"
    systemctl daemon-reload
  fi
  systemctl reset-failed docker.service docker.socket 2>/dev/null || :
  if mark_if_unrestored; then action=restart; else action=start; fi
  # Ignore a failure of systemctl: if Docker's post-start script (started.sh) has queued a restart
  # of the engine, systemd cancels this start.
  timeout $((${BOOT_SEC:?} + 60)) systemctl $action docker.service || :
  if await_docker_jobs && systemctl --quiet is-active docker.service; then return; fi
  refuse "it does not start; journalctl -u docker.service says why"
}

check_engine() {
  if cause=$(upgrade_problem); then refuse "$cause"; fi
  said=$(timeout "$ANSWER_SEC" docker version --format '{{.Server.Version}} {{.Server.APIVersion}}' 2>/dev/null) ||
    refuse "it does not answer; start it first"
  version=${said% *} api=${said##* }
  has_stores || refuse "it is version $version, and Docker dropped cluster stores in 23.0: use 20.10, or Swarm mode (the labs etcd and swarm in place of overlay)"
  swarm=$(info '{{.Swarm.LocalNodeState}}') || refuse "it does not answer in time" 3
  [ "$swarm" = inactive ] ||
    refuse "it is in Swarm mode, which excludes a cluster store; leave the swarm first (docker swarm leave)"
  case $(systemctl is-active docker.service) in
  active | reloading) ;;
  *activating) refuse "it is starting or stopping; wait, or see journalctl -u docker" ;;
  *) refuse "it is not run by systemd as docker.service" ;;
  esac
  store=$(print_cluster_store) || refuse "it does not answer in time" 3
  [ -z "$store" ] || [ -e "$DROP_IN" ] || [ -e "$STATE/drop-in" ] || refuse "it has one already, ${store% *}, which was not set here"
}

owner_mark() {
  join_owner_marks "$(
    [ ! -e "$DROP_IN" ] || print_file_owner "$DROP_IN"
    [ ! -d "$STATE" ] || print_folder_owner "$STATE"
  )"
}

# Refuses a cluster store configuration that belongs to another owner. An update skips this check,
# because earlier releases wrote no owner mark by default.
check_store() {
  found=$(owner_mark)
  [ -z "$found" ] || [ "${VERB-}" = update ] || must_own "$found" "rm -r $DROP_IN $STATE, then systemctl daemon-reload and systemctl restart docker"
}

check_settings() {
  if ! has_settings "$CONFIG"; then return; fi
  command -v python3 >/dev/null || refuse "the program python3 is missing (package python3), which edits $CONFIG for a restart"
  python3 -I -c 'import json, sys; sys.exit(not isinstance(json.load(sys.stdin), dict))' <"$CONFIG" 2>/dev/null ||
    refuse "its settings in $CONFIG are not a JSON object; it does not start with them"
}

# Tests the connection to etcd with etcdctl, which reads certificates the same way as Docker. Docker
# would silently fall back to writing without TLS if the certificates were unusable.
check_etcd() {
  require_program etcdctl etcd-client
  (
    trap 'rm -rf "$kept_for_check"' EXIT
    trap 'exit 143' TERM # dash skips the EXIT trap if a signal ends it
    kept_for_check=$(umask 077 && mktemp -d)
    [ -z "$CERTIFICATE" ] || keep_certificates "$kept_for_check" "$CA" "$CERTIFICATE" "$KEY"
    ask_etcd
  )
}

ask_etcd() {
  version=$(etcd 3 endpoint status | cut -d , -f 3 | tr -d ' ')
  case $version in
  3.[345].*) ;;
  '')
    problem=$(tls_problem etcdctl "$ENDPOINT")
    refuse "etcd does not answer at $ENDPOINT${problem:+: $problem}"
    ;;
  *) refuse "etcd at $ENDPOINT is version $version, and a cluster store needs the v2 API of 3.3 to 3.5" ;;
  esac
  etcd 2 ls / >/dev/null || refuse "etcd at $ENDPOINT does not answer its v2 API; start it with --enable-v2"
}

check() {
  as_root
  # The preflight checks query Docker, so a Pulumi update first starts the engine if it is stopped.
  if [ "${VERB-}" = update ]; then start_engine; fi
  check_engine
  check_store
  check_settings
  require_program ss iproute2
  has_address "${ADDRESS:?}" ||
    refuse "no interface of this host has the address $ADDRESS, which would be advertised to the other engines"
  check_etcd
}

# Prints the ExecStart command line of docker.service as it would be without dockernet's drop-in.
exec_start() {
  # shellcheck disable=SC2046 # one word a path
  cat "$(systemctl show -p FragmentPath --value docker.service)" \
    $(systemctl show -p DropInPaths --value docker.service | tr ' ' '\n' | grep -Fvx "$DROP_IN") |
    sed -e ':start' -e '/\\$/{' -e 'N' -e 's/\\\n/ /' -e 'b start' -e '}' | sed -n 's/^ExecStart *= *//p' | grep . | tail -n 1
}

# Succeeds if the running dockerd has an HTTP or HTTPS proxy in its environment variables.
behind_proxy() {
  pid=$(systemctl show -p MainPID --value docker.service)
  tr '\0' '\n' 2>/dev/null <"/proc/$pid/environ" | grep -Eiq '^https?_proxy=.'
}

member_hosts() { etcd 3 member list | grep -o 'https\{0,1\}://[^,: ]*' | sed 's|.*//||'; }

# Prints an `env` prefix for the dockerd command line that adds the etcd members to the unit's
# NO_PROXY list.
past_proxy() {
  hosts=$({
    printf '%s\n' "$ADDRESS" "${ENDPOINT#*://}"
    member_hosts
  } | sed 's/:.*//' | sort -u | paste -sd , -)
  # shellcheck disable=SC2016 # variables that systemd fills in
  printf '/usr/bin/env NO_PROXY=${NO_PROXY},${no_proxy},%s' "$hosts"
}

store_options() {
  [ -z "$TLS" ] || printf ' --cluster-store-opt=%s' "kv.cacertfile=$TLS/ca.pem" "kv.certfile=$TLS/cert.pem" "kv.keyfile=$TLS/key.pem"
}

drop_in() {
  command=$(exec_start)
  [ -n "$command" ] || refuse "its unit docker.service has no ExecStart"
  for socket in ${LISTEN?}; do command="$command -H $socket"; done
  if behind_proxy; then command="$(past_proxy) $command"; fi
  printf '# Owner: %s\n[Service]\nExecStart=\nExecStart=%s\n' "$OWNER" "$command --cluster-store=$(store_url) --cluster-advertise=$ADDRESS:${PORT:?}$(store_options)"
  # ExecStartPre waits for etcd at boot, because Docker does not start containers on overlay
  # networks while etcd is unreachable. Engines that had to wait would all start together, so each
  # sleeps for a time that depends on its address: if two engines write to etcd at once, one engine
  # leaves stale network endpoints in etcd permanently.
  printf 'ExecStartPre=-/usr/bin/timeout %s /bin/sh -c "%s; %s"\n' "${BOOT_SEC:?}" \
    "until no_proxy=* NO_PROXY=* ETCDCTL_API=3 etcdctl $(credentials 3) --endpoints=${ENDPOINT:?} endpoint health; do waited=yes; sleep 0.3; done" \
    "test -z \$\$waited || sleep $((${ADDRESS##*.} % 4 * 4))"
  printf 'ExecStartPost=-/bin/sh %s\n' "$STARTED_SCRIPT"
  # Raise the start limit: the packaged unit allows three starts a minute, after which systemd
  # refuses to start the engine.
  printf '[Unit]\nStartLimitIntervalSec=60\nStartLimitBurst=12\n'
}

# Succeeds if the engine reports the expected cluster store, and etcd lists the engine under
# /docker/nodes.
joined() {
  [ "$(print_cluster_store)" = "$(store_url) $ADDRESS:$PORT" ] &&
    etcd 2 ls /docker/nodes | grep -Fqx "/docker/nodes/$ADDRESS:$PORT"
}

await_joined() {
  for _ in $(seq 60); do
    if joined; then return; fi
    sleep 0.5
  done
  return 1
}

# Prints the addresses of engines that are registered in etcd and accept connections on the gossip
# port, but are missing from this engine's gossip group.
unmet() {
  acquaintances=$(list_gossip_peers)
  [ -n "$acquaintances" ] || return 0
  for other in $(etcd 2 ls /docker/nodes | sed 's|.*/||; s/:.*//' | sort -V); do
    if ! printf '%s\n' "$acquaintances" | grep -Fqx "$other" && gossips "$other"; then echo "$other"; fi
  done
}

gossips() {
  ! command -v curl >/dev/null ||
    [ "$(curl --noproxy '*' -s -o /dev/null -m 1 -w '%{num_connects}' "http://$1:7946" </dev/null)" = 1 ]
}

# moves UNMET_ADDRESSES: succeeds if this engine should restart to merge split gossip groups. Only
# the lowest address of each group restarts, and the group with the lowest address of all stays put.
moves() {
  group=$(list_gossip_peers | sort -V | head -n 1)
  [ "$group" = "$ADDRESS" ] && [ "$(printf '%s\n' "$group" "$1" | sort -V | head -n 1)" != "$group" ]
}

# Waits until this engine gossips with all other engines. If the engines have split into separate
# gossip groups, restarts this engine, which then joins a random engine.
meet_others() {
  for round in 1 2 3 4 5 last; do
    await_gossip || return
    for _ in $(seq 10); do
      left=$(unmet)
      [ -n "$left" ] || return 0
      sleep 0.5
    done
    if [ "$round" = last ] || ! moves "$left"; then return 0; fi
    echo "restarting Docker, because it has not connected to the engines at $(echo "$left" | paste -sd ' ' -)" >&2
    restart && await_joined || return
  done
}

# Restarts the engine if its gossip name may conflict after the host's address has changed. The
# other engines declare the old address failed within 10 s and keep its name reserved for another 30
# s, so the restart is delayed by 40 s.
reclaim_name() {
  may_name_be_taken || { await_gossip && sleep 2; } || :
  may_name_be_taken || return 0
  echo "restarting Docker in 40 s, when the other engines have dropped this host's old address" >&2
  sleep 40
  restart && await_joined
}

up() {
  lock_engine_for_restart # before a change, since this may exceed the time limit
  mkdir -p "$STATE" "$DROP_INS"
  echo "$OWNER" >"$STATE/owner"
  note_networks
  TLS=
  [ -z "${CERTIFICATE?}" ] || keep_certificates "$CERTIFICATES" "${CA:?}" "$CERTIFICATE" "${KEY:?}"
  PEERS=$(member_hosts | paste -sd ' ' -)
  place_gwbridge
  drop_in >"$STATE/drop-in"
  add_scripts "$STATE/drop-in"
  if same_settings "$STATE/drop-in" "$DROP_IN" && joined; then
    cp "$STATE/drop-in" "$DROP_IN"
    systemctl daemon-reload
  else
    has_moved=
    if [ -e "$DROP_IN" ]; then
      cp "$DROP_IN" "$STATE/previous"
      [ "$(setting advertise)" = "$ADDRESS:$PORT" ] || has_moved=yes
      # Delete the engine's old address from etcd in a subshell, because forget_engine overwrites
      # the variable TLS, which this function still needs.
      [ -z "$has_moved" ] || (forget_engine "$(store_url)" "$(setting advertise)")
    fi
    cp "$STATE/drop-in" "$DROP_IN"
    { restart && await_joined && { [ -z "$has_moved" ] || reclaim_name; } && meet_others; } || roll_back
    rm -f "$STATE/previous"
  fi
  if [ -n "$TLS" ]; then use_certificates "$CERTIFICATES"; else rm -rf "$CERTIFICATES"; fi
  store_url
}

# The drift probe queries systemd instead of Docker, because the engine may not respond while etcd
# has no quorum.
holds() {
  as_root
  [ -e "$DROP_IN" ] || drifted "its drop-in $DROP_IN is missing"
  must_own "$(print_file_owner "$DROP_IN")"
  if cause=$(upgrade_problem); then drifted "$cause"; fi
  [ -s "$LAUNCH_SCRIPT" ] || drifted "its script $LAUNCH_SCRIPT is missing"
  [ "$(cat "$DROP_IN")" = "$(cat "$STATE/drop-in" 2>/dev/null)" ] || drifted "its drop-in $DROP_IN was changed"
  [ -z "${CERTIFICATE?}" ] || [ -s "$CERTIFICATES/now/key.pem" ] || drifted "its certificates are missing"
  unit=$(systemctl show -p ActiveState -p MainPID docker.service)
  case $unit in
  *ActiveState=active*) ;;
  *ActiveState=inactive* | *ActiveState=failed*) drifted "the engine does not run" ;;
  *) drifted "the engine has not finished starting" ;;
  esac
  [ ! -e "$UNRESTORED_MARK" ] || drifted "Docker could not reconnect its containers to their overlay networks"
  command=$(tr '\0' ' ' <"/proc/$(echo "$unit" | sed -n 's/^MainPID=//p')/cmdline")
  case $command in *" --cluster-store=$(store_url) "*) ;; *) drifted "the engine was started without it" ;; esac
}

roll_back() {
  echo "$SUBJECT: the engine does not start with this store; its last lines:" >&2
  journalctl -u docker.service -n 10 -o cat --no-pager >&2
  if [ -e "$STATE/previous" ]; then mv "$STATE/previous" "$DROP_IN"; else rm -f "$DROP_IN"; fi
  restart && echo "the previous configuration was restored" >&2
  exit 1
}

# setting NAME: prints the value of dockerd's flag --cluster-NAME in dockernet's systemd drop-in for
# docker.service.
setting() { sed -n "s/^ExecStart=.* --cluster-$1[= ]\([^ ]*\).*/\1/p" "$DROP_IN"; }

# forget_engine STORE_URL ADDRESS:PORT: deletes an engine's registration from etcd. The registration
# would take a minute to expire, and another engine that starts in that time could try to join the
# stale address and end up isolated.
forget_engine() {
  TLS=$(certificates_of "$CERTIFICATES")
  ask 5 etcdctl 2 "$(scheme)://${1#etcd://}" rm "/docker/nodes/$2" </dev/null >/dev/null 2>&1 || :
}

down() {
  as_root
  # Remove the cluster store configuration if either of its owner marks names the environment OWNER.
  # After a failed change of owner, the systemd drop-in and the script's state folder have different
  # marks.
  [ -z "${OWNER-}" ] || case ,$(owner_mark), in *",$OWNER,"*) ;; *) return 0 ;; esac
  if [ -e "$DROP_IN" ]; then
    store=$(setting store) advertised=$(setting advertise)
    rm "$DROP_IN"
    restart
    forget_engine "$store" "$advertised"
  fi
  # Remove the network docker_gwbridge only after Docker has restarted without the cluster store.
  # Until then the engine depends on etcd, which may be down.
  remove_gwbridge
  rmdir --ignore-fail-on-non-empty "$DROP_INS" 2>/dev/null || true
  rm -rf "$STATE"
}

owned() { print_owned_object "cluster store" docker.service "$(owner_mark)"; }
