# shellcheck source-path=components/overlay/engine
# Writes and reads the systemd drop-in of engine.sh, which describes the variables, and installs the
# two scripts that the drop-in runs. Any change to the drop-in's text, apart from its comments,
# restarts the engine at the next update.
. ../../host/library/text.sh
. ./registration.sh

# Installs dockerd's wrapper (launch.sh) and its post-start script (started.sh). Both take effect at
# the engine's next start, so a new text needs no restart.
install_unit_scripts() {
  mkdir -p "$STATE"
  replace_script "$LAUNCH_SCRIPT" "${LAUNCH:?}"
  replace_script "$STARTED_SCRIPT" "${STARTED:?}"
}

# replace_script PATH TEXT: replaces a script atomically, because the old script may be running.
replace_script() {
  echo "$2" >"$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
}

# write_drop_in FILE: leaves FILE unchanged after a failure, because holds compares the installed
# drop-in with FILE.
write_drop_in() {
  print_drop_in >"$1.new"
  add_launch_script "$1.new"
  mv "$1.new" "$1"
}

print_drop_in() {
  local start_command wait_command
  start_command=$(print_start_command) || exit
  wait_command=$(print_wait_command) || exit
  echo "# Owner: $OWNER"
  echo "[Service]"
  echo "ExecStart="
  echo "ExecStart=$start_command"
  echo "ExecStartPre=-/usr/bin/timeout ${BOOT_SEC:?} /bin/sh -c \"$wait_command\""
  echo "ExecStartPost=-/bin/sh $STARTED_SCRIPT"
  # Raise the start limit: the packaged unit allows three starts a minute, after which systemd
  # refuses to start the engine.
  echo "[Unit]"
  echo "StartLimitIntervalSec=60"
  echo "StartLimitBurst=12"
}

# Prints dockerd's command line with the flags of the cluster store.
print_start_command() {
  local command socket no_proxy_prefix store_url
  command=$(print_original_command) || return
  [ -n "$command" ] || refuse "its unit docker.service has no ExecStart"
  if is_engine_behind_proxy; then
    no_proxy_prefix=$(print_no_proxy_prefix) || return
    command="$no_proxy_prefix $command"
  fi
  for socket in ${LISTEN?}; do command="$command -H $socket"; done
  store_url=$(print_store_url) || return
  command="$command --cluster-store=$store_url --cluster-advertise=$ADDRESS:${PORT:?}"
  if [ -n "$tls_folder" ]; then
    command="$command --cluster-store-opt=kv.cacertfile=$tls_folder/ca.pem"
    command="$command --cluster-store-opt=kv.certfile=$tls_folder/cert.pem"
    command="$command --cluster-store-opt=kv.keyfile=$tls_folder/key.pem"
  fi
  echo "$command"
}

# Prints the ExecStart command line of docker.service as it would be without dockernet's drop-in.
print_original_command() {
  local unit_text
  unit_text=$(print_original_unit) || return
  unit_text=$(join_continued_lines "$unit_text") || return
  echo "$unit_text" | awk 'sub(/^ExecStart *= */, "") && length { last = $0 } END { print last }'
}

# Prints the unit file of docker.service and its other drop-ins. systemd lists a deleted drop-in
# until its next reload.
print_original_unit() {
  local unit_file drop_ins file
  unit_file=$(systemctl show -p FragmentPath --value docker.service) || return
  drop_ins=$(systemctl show -p DropInPaths --value docker.service) || return
  for file in "$unit_file" $drop_ins; do
    if [ "$file" != "$DROP_IN" ]; then print_file_if_present "$file" || return; fi
  done
}

# join_continued_lines TEXT: joins each line that ends in a backslash with the next line.
join_continued_lines() {
  echo "$1" | sed -e ':start' -e '/\\$/{' -e 'N' -e 's/\\\n/ /' -e 'b start' -e '}'
}

# Succeeds if the running dockerd has an HTTP or HTTPS proxy in its environment variables. Exits if
# they cannot be read.
is_engine_behind_proxy() {
  local pid variables proxy_variables
  pid=$(systemctl show -p MainPID --value docker.service) || exit
  variables=$(tr '\0' '\n' <"/proc/$pid/environ") || exit
  proxy_variables=$(select_lines "$variables" -Ei '^https?_proxy=.') || exit
  [ -n "$proxy_variables" ]
}

# Prints an `env` prefix for dockerd's command line that adds this host and the etcd members (PEERS)
# to the unit's NO_PROXY list.
print_no_proxy_prefix() {
  local endpoint_address="${ENDPOINT#*://}"
  local hosts
  # shellcheck disable=SC2086 # one word a host
  hosts=$(printf '%s\n' "$ADDRESS" "${endpoint_address%%:*}" $PEERS | sort -u) || return
  hosts=$(echo "$hosts" | paste -sd , -) || return
  # shellcheck disable=SC2016 # variables that systemd fills in
  printf '/usr/bin/env NO_PROXY=${NO_PROXY},${no_proxy},%s' "$hosts"
}

# Prints the shell command that waits for etcd at boot, because Docker does not start containers on
# overlay networks while etcd is unreachable. Engines that had to wait would all start together, so
# each sleeps for a time that depends on its address: if two engines write to etcd at once, one
# engine leaves stale network endpoints in etcd permanently.
print_wait_command() {
  local delay_sec="$((${ADDRESS##*.} % 4 * 4))"
  local tls_flags
  tls_flags=$(print_etcdctl_tls_flags 3) || return
  printf 'until no_proxy=* NO_PROXY=* ETCDCTL_API=3 '
  printf 'etcdctl %s --endpoints=%s endpoint health; ' "$tls_flags" "${ENDPOINT:?}"
  printf 'do waited=yes; sleep 0.3; done; '
  # shellcheck disable=SC2016 # systemd turns $$ into $
  printf 'test -z $$waited || sleep %s' "$delay_sec"
}

# add_launch_script FILE: edits the drop-in FILE to start dockerd through launch.sh. Prefixes of the
# ExecStart command (-, +, ! and :) are systemd options, so they stay in front.
add_launch_script() {
  local text
  text=$(cat "$1") || exit
  if contains "$text" "$LAUNCH_SCRIPT"; then return 0; fi
  sed -i \
    -e "/^ExecStart=./s|=[-+!:]*|&/bin/sh $LAUNCH_SCRIPT |" \
    -e '/^ExecStart=./a SyslogIdentifier=dockerd' \
    "$1"
}

# print_drop_in_flag FLAG: prints the value of one of dockerd's flags in the installed drop-in.
print_drop_in_flag() { sed -n "s/^ExecStart=.* $1[= ]\([^ ]*\).*/\1/p" "$DROP_IN"; }
