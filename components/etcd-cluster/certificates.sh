# shellcheck shell=sh
# Issues the certificates of an etcd cluster. Runs on the workstation, and Pulumi keeps the output
# in its state as a secret.
#
# The output has these lines, with every certificate and key in base64:
#   settings -ROTATION DAYS              the settings that the certificates were issued with
#   former CERTIFICATE                   the CA from before the last rotation
#   ca CERTIFICATE KEY                   the CA that signed the current certificates
#   next CERTIFICATE KEY                 the CA that takes over at the next rotation
#   client CERTIFICATE KEY               the certificate for etcd's clients
#   member NAME ADDRESS CERTIFICATE KEY  the certificate of one member
#
# etcd members and Docker engines trust the former, the current and the next CA. So a CA rotation
# needs only one pass over the hosts: hosts with a new certificate and hosts with an old certificate
# trust each other.
#
# Variables:
#   MEMBERS                one "NAME ADDRESS" line per member
#   ROTATION               a label; changing the label renews all certificates. May be empty
#   KEEPS_CA               "yes" if a new ROTATION must not change the CA, because a member does not
#                          trust the next CA yet (rotation.ts); may be empty
#   DAYS                   how long certificates are valid
#   TOKEN                  the cluster's token
#   DISCARDED              serial numbers of certificates to replace; may be empty
#   PULUMI_COMMAND_STDOUT  previous output of up; certificates that still match the settings are
#                          reused
# shellcheck source=components/host-script/prelude.sh
. ../host-script/prelude.sh
# shellcheck source=components/etcd-cluster/names.sh
. ./names.sh

SUBJECT="certificates of the etcd cluster"
# Twenty years, so that a CA outlives every certificate that it signs, even after waiting a full
# rotation period as the `next` CA.
CA_DAYS=7300
# Certificates are backdated by an hour, because a host's clock may be behind. Keep this value equal
# to BACKDATED_SEC in etcd-cluster/clocks.ts.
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

# issue KIND COMMON_NAME DAYS SIGNER_ARGUMENTS [ADDRESS]: writes a new key to new.key and its
# certificate to new.pem.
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

pair() {
  new_certificate=$(in_base64 new.pem) || exit
  new_key=$(in_base64 new.key) || exit
  echo "$new_certificate $new_key"
}

authority() {
  issue authority "etcd CA $(random_hex 4)" "$CA_DAYS" "-selfsign -keyfile new.key"
  pair
}

# leaf KIND COMMON_NAME [ADDRESS]: prints a new certificate signed by the current CA, and the
# certificate's key.
leaf() {
  issue "$1" "$2" "${DAYS:?}" "-cert ca.pem -keyfile ca.key" "${3-}"
  pair
}

# Prints the certificates from this script's previous run, without those that etcd would reject:
# certificates that are not valid yet (serial numbers in DISCARDED), and certificates with explicit
# curve parameters instead of a named curve. Earlier releases used `openssl genpkey`, which writes
# explicit parameters under LibreSSL.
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

# recorded WORDS: finds the line of the previous output that begins with WORDS, and prints the rest
# of the line.
recorded() { printf '%s\n' "$last" | sed -n "s|^$1 ||p" | head -n 1; }

authorities() {
  former=$(recorded former) ca=$(recorded ca) next=$(recorded next)
  [ -n "$next" ] || next=$(authority)
  if [ -n "$ca" ]; then
    case $(recorded settings) in "-$ROTATION "*) return ;; esac
    [ -z "${KEEPS_CA-}" ] || return 0
    former=${ca%% *} ca=$next next=$(authority)
  else
    last='' ca=$(authority)
  fi
}

up() {
  umask 077
  # Print the keys only after everything has succeeded, because Pulumi's error for a failed command
  # repeats the command's output.
  printed=$(certificates)
  printf '%s\n' "$printed"
}

certificates() {
  set -e
  # $dockernet_scratch is this run's private temporary folder. verbs.sh removes the folder even after a failure
  # or a timeout.
  cd "${dockernet_scratch:?}"
  last=$(usable)
  authorities
  # If the rotation label or the certificates' lifetime has changed, reissue every certificate, even
  # if the CA stays the same.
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
