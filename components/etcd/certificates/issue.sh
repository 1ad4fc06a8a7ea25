# shellcheck source-path=components/etcd/certificates
# Issues single certificates with openssl, using files in the current folder. certificates.sh
# includes this file. A function that issues a certificate prints "CERTIFICATE KEY" in base64.
#
# Variables:
#   DAYS   how long the certificates of members and clients are valid
#   TOKEN  the cluster's token
. ../scripts/random.sh

# A renewal keeps the CA, so the CA must outlive many certificates.
CA_DAYS=36500
# Certificates are backdated by an hour, because a host's clock may be behind. Keep this value equal
# to BACKDATED_SEC in etcd/certificates/clocks.ts.
EARLIER_SEC=3600

issue_authority() {
  local suffix
  suffix=$(print_random_hex 4) || exit
  issue_certificate authority "etcd CA $suffix" "$CA_DAYS" "-selfsign -keyfile new.key"
}

# save_signing_authority PAIR: makes the CA in PAIR the signer of issue_leaf.
save_signing_authority() {
  decode_base64 "${1%% *}" >ca.pem || return
  decode_base64 "${1#* }" >ca.key
}

# issue_leaf KIND COMMON_NAME [ADDRESS]: KIND is member or client.
issue_leaf() { issue_certificate "$1" "$2" "${DAYS:?}" "-cert ca.pem -keyfile ca.key" "${3-}"; }

# issue_certificate KIND COMMON_NAME DAYS SIGNER_ARGUMENTS [ADDRESS]
issue_certificate() {
  local random_digits output certificate key
  print_openssl_config "$2" "${5-}" >new.cnf || exit
  : >index
  random_digits=$(print_random_hex 8) || exit
  echo "4${random_digits#?}" >serial || exit
  output=$(write_key_and_certificate "$1" "$3" "$4" 2>&1) ||
    refuse "openssl failed: $(echo "$output" | grep -i error | tail -n 1)"
  certificate=$(openssl base64 -A -in new.pem) || exit
  key=$(openssl base64 -A -in new.key) || exit
  echo "$certificate $key"
}

# write_key_and_certificate KIND DAYS SIGNER_ARGUMENTS: writes new.key and new.pem.
write_key_and_certificate() {
  local now start_date end_date key
  now=$(date +%s) || return
  start_date=$(print_openssl_date $((now - EARLIER_SEC))) || return
  end_date=$(print_openssl_date $((now + $2 * 86400))) || return
  key=$(openssl ecparam -name prime256v1 -param_enc named_curve -genkey -noout) || return
  echo "$key" | openssl pkcs8 -topk8 -nocrypt -out new.key || return
  openssl req -new -config new.cnf -key new.key -out new.csr || return
  # shellcheck disable=SC2086 # one word an argument
  openssl ca -batch -notext -config new.cnf -extensions "$1" -in new.csr -out new.pem \
    -startdate "$start_date" -enddate "$end_date" $3
}

# print_openssl_date SECONDS: GNU's date takes the time with -d, and BSD's date with -r.
print_openssl_date() {
  date -u -d "@$1" +%Y%m%d%H%M%SZ 2>/dev/null || date -u -r "$1" +%Y%m%d%H%M%SZ
}

# print_openssl_config COMMON_NAME [ADDRESS]
print_openssl_config() {
  local organization
  organization=$(printf %s "${TOKEN:?}" | tail -c 60) || return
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
O = $organization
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

# print_certificate_text CERTIFICATE: describes the certificate, and adds the line serial=NUMBER.
print_certificate_text() {
  local pem
  pem=$(decode_base64 "$1") || return
  echo "$pem" | openssl x509 -noout -text -serial
}

decode_base64() {
  local lines
  lines=$(echo "$1" | fold -w 64) || return
  echo "$lines" | openssl base64 -d
}
