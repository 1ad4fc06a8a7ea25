# Runs etcdctl on a host, reads its output, and stores the certificates that it needs.
#
# Variable:
#   tls_folder  the folder with the script's certificates (ca.pem, cert.pem and key.pem); empty
#               for a cluster without TLS

# etcd's programs read each flag from a variable too, and exit if both are set. So the variables of
# the host's /etc/environment must not reach them.
for host_variable in $(env | sed -n 's/^\(ETCD[A-Za-z0-9_]*\)=.*/\1/p'); do
  unset "$host_variable"
done

# call_etcdctl SEC PROGRAM API URLS ARGUMENT...: runs the etcdctl PROGRAM against URLS for at most
# SEC seconds, with the API version 2 or 3. The host's proxy must not be used for the cluster's
# members.
call_etcdctl() {
  local limit_sec="$1" program="$2" api="$3" urls="$4"
  local api_variable tls_flags
  shift 4
  api_variable=$(print_api_variable "$program" "$api")
  tls_flags=$(print_etcdctl_tls_flags "$api")
  # shellcheck disable=SC2086 # one word a flag
  timeout "$limit_sec" env no_proxy='*' NO_PROXY='*' $api_variable \
    "$program" $tls_flags --endpoints "$urls" "$@"
}

# print_api_variable PROGRAM API: prints the assignment that selects the API, if one is needed. v3
# is the default since etcdctl 3.4, and 3.6, which has no other API, complains about the variable.
print_api_variable() {
  local version
  if [ "$2" != 3 ]; then
    echo "ETCDCTL_API=$2"
  elif [ "$1" = "${known_etcdctl-}" ]; then
    echo "${known_api_variable-}"
  else
    # etcdctl 3.3 defaults to v2, where the command `version` fails.
    version=$("$1" version 2>/dev/null) || :
    case $version in
    *"version: 3."[4-9]*) ;;
    *) echo ETCDCTL_API=3 ;;
    esac
  fi
}

# read_api_variable PROGRAM: sets known_etcdctl and known_api_variable, which save call_etcdctl a
# call of PROGRAM in this shell and its subshells.
read_api_variable() {
  known_api_variable=$(print_api_variable "$1" 3)
  known_etcdctl=$1
}

# print_etcdctl_tls_flags API: prints etcdctl's TLS flags.
print_etcdctl_tls_flags() {
  local folder="${tls_folder-}"
  [ -n "$folder" ] || return 0
  case $1 in
  2) echo "--ca-file $folder/ca.pem --cert-file $folder/cert.pem --key-file $folder/key.pem" ;;
  *) echo "--cacert $folder/ca.pem --cert $folder/cert.pem --key $folder/key.pem" ;;
  esac
}

# Prints the scheme of the cluster's URLs.
print_scheme() {
  if [ -n "${tls_folder-}" ]; then
    echo https
  else
    echo http
  fi
}

# list_quorate_urls OUTPUT: prints the URLs of the members that have a quorum according to the
# OUTPUT of `endpoint health`. During an alarm, etcdctl 3.5 and later call such members unhealthy.
list_quorate_urls() {
  printf '%s\n' "$1" | sed -n \
    -e 's/^\(http[^ ]*\) is healthy.*/\1/p' \
    -e 's/^\(http[^ ]*\) is unhealthy: .*Active Alarm.*/\1/p'
}

# list_alarm_names OUTPUT: prints NOSPACE or CORRUPT, once each, from the OUTPUT of `alarm list`.
list_alarm_names() {
  local names
  names=$(printf '%s\n' "$1" | sed -n 's/.*alarm: *\([A-Z][A-Z]*\).*/\1/p') || return
  [ -z "$names" ] || echo "$names" | sort -u
}

# print_tls_problem PROGRAM URL: prints in one sentence what is wrong with the certificates of a
# member that does not answer, or nothing if the certificates are not the reason.
#
# A member that refuses a certificate says so and closes the connection. In TLS 1.3, the client
# sends its request before it learns of the refusal (RFC 8446, 4.4.2.4), so the client may only see
# the closed connection. In that case, ask again.
print_tls_problem() {
  local error problem
  for _ in 1 2 3 4 5; do
    error=$(print_etcdctl_error "$1" "$2")
    problem=$(print_tls_explanation "$error")
    if [ -n "$problem" ]; then
      echo "$problem"
      return
    fi
    case $error in
    *"reset by peer"* | *"broken pipe"* | *EOF*) ;;
    *"connection closed"* | *"closed network connection"*) ;;
    *) return 0 ;;
    esac
    sleep 0.2
  done
}

# print_etcdctl_error PROGRAM URL: prints etcdctl's output for a simple request. The v2 API reports
# a TLS error at once. etcdctl 3.6 has no v2 API, and writes the error into its log.
print_etcdctl_error() {
  local output
  output=$(call_etcdctl 5 "$1" 2 "$2" ls / 2>&1 </dev/null) || :
  case $output in
  *"unknown command"* | *"unknown flag"*)
    output=$(call_etcdctl 5 "$1" 3 "$2" --command-timeout 3s get / 2>&1 </dev/null) || :
    ;;
  esac
  printf '%s\n' "$output"
}

# print_tls_explanation ERROR: prints nothing if etcdctl's ERROR is not about TLS.
print_tls_explanation() {
  local mismatch='valid for [0-9A-Za-z., :-]*, not [0-9A-Za-z.:-]*'
  local addresses
  case $1 in
  *"is not yet valid"*"is before"*)
    echo "its certificate is not valid yet; compare the clocks of the hosts"
    ;;
  *"certificate has expired"* | *"expired certificate"*)
    echo "a certificate has expired; an up without a plan renews the certificates"
    ;;
  *"certificate is valid for "*", not "*)
    addresses=$(printf '%s\n' "$1" | sed -n "s/.*certificate is \\($mismatch\\).*/\\1/p")
    addresses=$(echo "$addresses" | head -n 1)
    echo "its certificate is $addresses"
    ;;
  *"signed by unknown authority"*) echo "its certificate is signed by another CA" ;;
  *"bad certificate"* | *"unknown certificate authority"*)
    echo "it refuses the certificate of this host, which is signed by another CA or has expired"
    ;;
  *": EOF"*) echo "it does not talk $(print_scheme)" ;;
  esac
}

# write_certificates FOLDER CA CERTIFICATE KEY: writes the three files into a subfolder of FOLDER
# that only root can read, and sets tls_folder to that subfolder. The subfolder is named after the
# hash of the files, so that a configuration that is rolled back still finds its own certificates.
write_certificates() {
  local hash
  hash=$(print_hash_of_lines "$2" "$3" "$4") || exit
  tls_folder=$1/$hash
  (
    umask 077
    mkdir -p "$tls_folder" || exit
    printf '%s\n' "$2" >"$tls_folder/ca.pem" || exit
    printf '%s\n' "$3" >"$tls_folder/cert.pem" || exit
    printf '%s\n' "$4" >"$tls_folder/key.pem"
  )
}

# print_hash_of_lines LINE...: prints the first 12 digits of the SHA-256 hash.
print_hash_of_lines() {
  local sum
  sum=$(printf '%s\n' "$@" | sha256sum) || return
  printf '%.12s\n' "$sum"
}

# activate_certificates FOLDER: points the symlink FOLDER/now to $tls_folder, and removes the other
# subfolders.
activate_certificates() {
  local subfolder
  ln -sfn "${tls_folder##*/}" "$1/now" || return
  for subfolder in "$1"/*/; do
    case ${subfolder%/} in
    "$tls_folder" | "$1/now") ;;
    *) rm -rf "$subfolder" ;;
    esac
  done
}

# print_active_certificates FOLDER: prints the subfolder with the certificates in use, if there is
# any.
print_active_certificates() { [ ! -e "$1/now" ] || echo "$1/now"; }
