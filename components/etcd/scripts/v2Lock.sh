# shellcheck source-path=components/etcd/scripts
# Closes etcd's v2 API to the named clients. That API ignores the roles of v3, and has users and
# roles of its own. Once its authentication is on, a certificate whose common name is no v2 user has
# the role guest, which the lock leaves without rights. quorum.sh includes this file.
#
# Nothing removes the lock, because the certificate of a removed client stays valid.
. ./cluster.sh
. ./names.sh
. ./random.sh

# is_v2_locked URL: exits if the member does not say.
is_v2_locked() {
  is_v2_authentication_on "$1" || return 1
  ask_v2_auth "$1" GET roles/guest "200 404"
  # A permission is an entry in a list of strings.
  if contains "$v2_answer" '["'; then return 1; fi
}

# is_v2_authentication_on URL
is_v2_authentication_on() {
  ask_v2_auth "$1" GET enable 200
  contains "$v2_answer" '"enabled":true'
}

# lock_v2 URL: the status 409 means that a step has been done before.
lock_v2() {
  local user
  if is_v2_locked "$1"; then return 0; fi
  for user in root "$MEMBER_CN" "$CLIENT_CN"; do add_v2_administrator "$1" "$user"; done
  # Without a role guest, etcd would create that role with all rights.
  ask_v2_auth "$1" DELETE roles/guest "200 404"
  ask_v2_auth "$1" PUT roles/guest "201 409" '{"role":"guest"}'
  ask_v2_auth "$1" PUT enable "200 409"
}

# add_v2_administrator URL USER: etcd demands a password, which nobody needs to know. If the
# authentication is on already, an existing user keeps the roles that its owner has chosen.
add_v2_administrator() {
  local password
  password=$(print_random_hex 24) || exit
  ask_v2_auth "$1" PUT "users/$2" "200 201 409" \
    "{\"user\":\"$2\",\"password\":\"$password\",\"roles\":[\"root\"]}"
  if is_v2_authentication_on "$1"; then return 0; fi
  ask_v2_auth "$1" PUT "users/$2" "200 409" "{\"user\":\"$2\",\"grant\":[\"root\"]}"
}

# ask_v2_auth URL METHOD PATH STATUSES [JSON]: sets v2_answer, and exits unless the HTTP status is
# one of STATUSES. etcd refuses these requests until a new cluster has agreed on its version.
ask_v2_auth() {
  local status
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    v2_answer=$(printf %s "${5-}" | run_curl "$((5 + EXTRA_SEC))" -X "$2" --data-binary @- \
      -w ' %{http_code}' "$1/v2/auth/$3" 2>&1) || v2_answer="$v2_answer 000"
    status=${v2_answer##* }
    if has_word "$4" "$status"; then return 0; fi
    if [ "$status" = 401 ]; then refuse_without_v2_root "$1"; fi
    [ "$status" = 500 ] || break
    sleep 0.5
  done
  refuse "the v2 API does not answer $2 /v2/auth/$3: $(print_printable "$v2_answer")"
}

# refuse_without_v2_root URL
refuse_without_v2_root() {
  local name etcdctl
  name=$(print_member_names "$1") || exit
  etcdctl="ETCDCTL_API=2 $(print_etcdctl_path) $(print_etcdctl_tls_flags 2) --endpoints $1" || exit
  etcdctl="$etcdctl --username root"
  refuse "the v2 API cannot be closed to the clients, because its user $MEMBER_CN lacks the role root. As root on the host of $name: $etcdctl user add $MEMBER_CN; $etcdctl user grant $MEMBER_CN --roles root"
}
