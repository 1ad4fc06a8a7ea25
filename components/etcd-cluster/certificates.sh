# shellcheck shell=sh
# The certificates of an etcd cluster, made on the host that runs Pulumi and kept in the state.
# Prints secrets, a line each, every certificate and key in base64:
#   settings -ROTATION DAYS
#   former CERTIFICATE              the CA before the last rotation
#   ca CERTIFICATE KEY              the CA that has signed all certificates
#   next CERTIFICATE KEY            the CA that signs them after the next rotation
#   client CERTIFICATE KEY
#   member NAME ADDRESS CERTIFICATE KEY
# Everything trusts all three CAs. So a rotation needs one pass over the members and engines: those
# that have their new certificate and those that still have the old one trust each other.
# Variables: MEMBERS, a line of name and address each; ROTATION, a word, another one renews
# everything, may be empty; DAYS, how long certificates are valid; TOKEN of the cluster; DISCARDED,
# serial numbers of certificates to replace, may be empty; PULUMI_COMMAND_STDOUT, what up printed
# the last time, of which everything is kept that still fits.
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/etcd-cluster/names.sh
. ./names.sh

SUBJECT="certificates of the etcd cluster"
# A CA outlives every certificate that it signs, also as the next one.
CA_DAYS=7300
# Certificates are valid from an hour ago, since the hosts' clocks may be behind (BACKDATED_SEC in
# etcd-cluster/clocks.ts).
EARLIER_SEC=3600

check() { require_program openssl openssl; }

in_base64() { openssl base64 -A -in "$1"; }
from_base64() { echo "$1" | fold -w 64 | openssl base64 -d; }
time_of() { date -u -d "@$1" +%Y%m%d%H%M%SZ 2>/dev/null || date -u -r "$1" +%Y%m%d%H%M%SZ; }
random_hex() { od -An -N"$1" -tx1 /dev/urandom | tr -d ' \n'; }

config() {
  cat <<END
[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
policy = any
unique_subject = no
[any]
organizationName = supplied
commonName = supplied
[req]
prompt = no
distinguished_name = name
[name]
O = $(printf %s "${TOKEN:?}" | tail -c 60)
CN = $1
[authority]
basicConstraints = critical, CA:true, pathlen:0
keyUsage = critical, keyCertSign, cRLSign
subjectKeyIdentifier = hash
[member]
basicConstraints = critical, CA:false
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth, clientAuth
authorityKeyIdentifier = keyid
subjectAltName = IP:${2:-127.0.0.1}, IP:127.0.0.1
[client]
basicConstraints = critical, CA:false
keyUsage = critical, digitalSignature
extendedKeyUsage = clientAuth
authorityKeyIdentifier = keyid
END
}

# issue KIND COMMON_NAME DAYS SIGNER_ARGUMENTS [ADDRESS]: makes a key and a certificate, in the
# files new.key and new.pem
issue() {
  config "$2" "${5-}" >new.cnf
  : >index
  echo "4$(random_hex 8 | cut -c 2-)" >serial
  now=$(date +%s)
  # shellcheck disable=SC2086 # one word an argument
  said=$({
    openssl ecparam -name prime256v1 -param_enc named_curve -genkey -noout | openssl pkcs8 -topk8 -nocrypt -out new.key &&
      openssl req -new -config new.cnf -key new.key -out new.csr &&
      openssl ca -batch -notext -config new.cnf -extensions "$1" -in new.csr -out new.pem \
        -startdate "$(time_of $((now - EARLIER_SEC)))" -enddate "$(time_of $((now + $3 * 86400)))" $4
  } 2>&1) || refuse "openssl failed: $(printf '%s\n' "$said" | grep -i error | tail -n 1)"
}

pair() { echo "$(in_base64 new.pem) $(in_base64 new.key)"; }

authority() {
  issue authority "etcd CA $(random_hex 4)" "$CA_DAYS" "-selfsign -keyfile new.key"
  pair
}

# leaf KIND COMMON_NAME [ADDRESS]: a certificate of the CA
leaf() {
  issue "$1" "$2" "${DAYS:?}" "-cert ca.pem -keyfile ca.key" "${3-}"
  pair
}

# Prints the last output without the certificates that etcd rejects: the discarded ones, and those
# whose curve is spelled out. The genpkey of LibreSSL writes such keys, and earlier releases used
# it.
usable() {
  printf '%s\n' "${PULUMI_COMMAND_STDOUT:-}" | while read -r line; do
    certificate=$(echo "$line" | awk '{ print ($1 == "member" ? $4 : $2) }')
    described=$({ from_base64 "$certificate" | openssl x509 -noout -text -serial; } 2>/dev/null) || :
    serial=$(printf '%s\n' "$described" | sed -n 's/^serial=//p')
    case $described in *'Field Type:'*) continue ;; esac
    case " ${DISCARDED-} " in *" ${serial:-none} "*) continue ;; esac
    echo "$line"
  done
}

# recorded WORDS: the end of the line of the last output that begins with these words
recorded() { printf '%s\n' "$last" | sed -n "s|^$1 ||p" | head -n 1; }

authorities() {
  former=$(recorded former) ca=$(recorded ca) next=$(recorded next)
  [ -n "$next" ] || next=$(authority)
  if [ -n "$ca" ]; then
    case $(recorded settings) in "-$ROTATION "*) return ;; esac
    former=${ca%% *} ca=$next next=$(authority)
  else
    last='' ca=$(authority)
  fi
}

up() {
  umask 077
  # Printed last: the error of a failed command repeats everything that it printed.
  printed=$(certificates)
  printf '%s\n' "$printed"
}

certificates() {
  set -e
  # The private folder of this run, which verbs.sh removes, also after a failure or at the time
  # limit.
  cd "${kept:?}"
  last=$(usable)
  authorities
  # With other settings all certificates are new, also if the CA is not.
  [ "$(recorded settings)" = "-${ROTATION?} $DAYS" ] || last=
  echo "settings -$ROTATION $DAYS"
  [ -z "$former" ] || echo "former $former"
  printf '%s\n' "ca $ca" "next $next"
  from_base64 "${ca%% *}" >ca.pem
  from_base64 "${ca#* }" >ca.key
  client=$(recorded client)
  [ -n "$client" ] || client=$(leaf client etcd-client)
  echo "client $client"
  printf '%s\n' "${MEMBERS:?}" | while read -r name address; do
    member=$(recorded "member $name $address")
    [ -n "$member" ] || member=$(leaf member "$MEMBER_CN" "$address")
    echo "member $name $address $member"
  done
}

down() { :; }
