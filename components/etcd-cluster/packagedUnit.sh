# shellcheck shell=sh
# Keeps etcd.service, the unit of the distribution's etcd package, from running. That unit listens
# on etcd's default ports, and a package update may enable it, so the unit is masked while this host
# has a member. install.sh includes this file.
#
# Variables:
#   CLIENT_PORT, PEER_PORT  TCP ports of the member

# This file exists if dockernet masked etcd.service.
MASK_RECORD=/var/lib/dockernet-etcd.masked
# This path holds either the symlink to /dev/null that masks etcd.service, or an etcd.service that
# the host's administrator wrote.
UNIT_OVERRIDE=/etc/systemd/system/etcd.service
PACKAGED_SETTINGS=/etc/default/etcd
PACKAGED_DATA=/var/lib/etcd/default

package_is_ours() { grep -Fqsx etcd-server "${LEDGER:?}/installed"; }
package_is_only_ours() { package_is_ours && ! grep -Fqsx etcd-server "$LEDGER/shared"; }

packaged_state() { systemctl is-enabled etcd.service 2>/dev/null || :; }
packaged_runs() { case $(systemctl is-active etcd.service 2>/dev/null) in inactive | failed | '') return 1 ;; esac }
packaged_is_configured() { [ -f "$UNIT_OVERRIDE" ] || [ -d "$UNIT_OVERRIDE.d" ] || grep -qs '^[[:space:]]*[A-Z]' "$PACKAGED_SETTINGS"; }
has_usual_port() { case " ${CLIENT_PORT:?} ${PEER_PORT:?} " in *" 2379 "* | *" 2380 "*) ;; *) return 1 ;; esac }

# Succeeds if the packaged etcd.service occupies the member's ports only as a side effect of
# dockernet installing the package: the unit runs, but nobody has configured it.
packaged_is_stray() { has_data && has_usual_port && package_is_ours && packaged_runs && ! packaged_is_configured; }

# Succeeds if etcd.service may be masked. An etcd.service that the host's administrator uses is left
# alone.
may_mask() {
  if ! has_program systemctl || [ -e "$UNIT_OVERRIDE" ] || packaged_runs; then return 1; fi
  [ "$(packaged_state)" != enabled ] || ! packaged_is_configured
}

lacks_mask() {
  case $(packaged_state) in enabled | disabled | masked-runtime) ;; *) return 1 ;; esac
  has_usual_port && may_mask
}

mask_packaged() {
  : >"$MASK_RECORD"
  # Show systemctl's output only on failure: before the etcd package is installed, systemctl warns
  # that the unit does not exist, even with --quiet.
  said=$(systemctl mask --quiet etcd.service 2>&1) || refuse "etcd.service could not be masked: $said"
}

unmask_packaged() {
  [ -e "$MASK_RECORD" ] || return 0
  systemctl unmask --quiet etcd.service
  rm "$MASK_RECORD"
}

keep_packaged_off() {
  if packaged_is_stray; then stop_stray; fi
  lacks_mask || return 0
  if package_is_only_ours; then systemctl disable --quiet etcd.service; fi
  mask_packaged
}

# was_never_written STATUS: succeeds if the `endpoint status` fields in STATUS show that no client
# ever wrote to that etcd. The revision counts only v3 writes. Users and v2 writes show up in the
# Raft index, which etcd itself advances by two entries per term.
was_never_written() {
  echo "$1" | awk -F '[" :]+' '{ is[$2] = $3 } END { exit !(is["Revision"] == 1 && is["RaftIndex"] > 0 && is["RaftIndex"] == 2 * is["RaftTerm"]) }'
}

# Stops etcd.service, the unit of the distribution's package. Clients may have mistaken that etcd
# for dockernet's member and written keys to it. So its data is deleted only if the data was created
# after the member and no client ever wrote to it.
stop_stray() {
  # shellcheck disable=SC2034 # used by ask
  fields=$(TLS='' && ask 5 /usr/bin/etcdctl 3 http://127.0.0.1:2379 endpoint status -w fields 2>/dev/null </dev/null) || :
  systemctl stop etcd.service
  echo "$SUBJECT: stopped etcd.service of the package etcd-server, which had taken its port" >&2
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -nt
  if package_is_only_ours && [ "$PACKAGED_DATA" -nt "${STATE:?}/bootstrap" ] && was_never_written "$fields"; then
    rm -r "$PACKAGED_DATA"
  else
    echo "$SUBJECT: keys that were written to it meanwhile stay in $PACKAGED_DATA" >&2
  fi
}
