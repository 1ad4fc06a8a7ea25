# shellcheck source-path=components/etcd/scripts
# Read-only checks of the host and of the data of the etcd member NAME. member.sh includes this
# file, and lists the variables.
. ./storage.sh
. ./ownership.sh

SCHEME_FIX="TLS cannot be turned on or off in a running cluster: set tls as it was, or replace the token, which makes an empty cluster (pulumi up --replace, with the resource that ends in -creation)"

check_programs() {
  check_installable ip:iproute2 ss:iproute2 curl:curl
  require_program flock util-linux
}

check_supervisor() {
  [ "${SUPERVISOR:?}" = systemd ] || return 0
  is_booted_with_systemd || refuse "this host does not run systemd"
}

check_address() {
  has_address "${ADDRESS:?}" || refuse "no interface of this host has the address $ADDRESS"
}

check_data() {
  refuse_if_data unmounted unreadable
  check_claim
  refuse_if_data read-only incomplete
}

# Refuses to turn TLS on or off for an existing member, because the members' http or https URLs are
# stored in etcd's data.
check_tls() {
  local bootstrap_flags
  bootstrap_flags=$(print_file_if_present "$STATE/bootstrap") || exit
  case $bootstrap_flags in
  *=https://*) [ -n "${CERTIFICATE-}" ] || refuse "its cluster runs with TLS, and $SCHEME_FIX" ;;
  *=http://*) [ -z "${CERTIFICATE-}" ] || refuse "its cluster runs without TLS, and $SCHEME_FIX" ;;
  esac
}

holds_data() {
  local condition
  condition=$(print_data_condition) || exit
  case $condition in
  unmounted* | unreadable) ;; # The token that shows the owner is out of reach too.
  *) check_claim ;;
  esac
  case $condition in
  whole) ;;
  gone) drifted "its data is gone" ;;
  foreign*) drifted "etcd's user may not use ${condition#foreign * }; up gives the data back to that user" ;;
  *) drifted "$(print_data_fault "$condition")" ;;
  esac
}
