# shellcheck source-path=components/etcd/certificates
# Issues the certificates of an etcd cluster. Runs on the workstation, and Pulumi keeps the output
# in its state as a secret.
#
# The output has these lines, with every certificate and key in base64:
#   settings -ROTATION DAYS              the settings of the last run
#   former CERTIFICATE                   the CA from before the last rotation
#   ca CERTIFICATE KEY                   the CA that signed the current certificates
#   next CERTIFICATE KEY                 the CA that takes over at the next rotation
#   client CERTIFICATE KEY               the certificate that etcd's clients share
#   named NAME CERTIFICATE KEY           the certificate of one name in CLIENTS
#   member NAME ADDRESS CERTIFICATE KEY  the certificate of one member
#
# etcd members and Docker engines trust the former, the current and the next CA. So a CA rotation
# needs only one pass over the hosts: hosts with a new certificate and hosts with an old certificate
# trust each other.
#
# Variables:
#   MEMBERS                one "NAME ADDRESS" line per member
#   CLIENTS                the names of the clients, separated by spaces; may be empty
#   HAS_HAD_CLIENTS, ACCESS, DISTRUSTED_CA
#                          only recorded, for later runs and for a restore
#   ROTATION               a label; changing the label renews all certificates. May be empty
#   KEEPS_CA               "yes" if a new ROTATION must not change the CA, because a member does not
#                          trust the next CA yet (rotation.ts); may be empty
#   DAYS                   how long new certificates are valid
#   TOKEN                  the cluster's token
#   DISCARDED              serial numbers of certificates to replace; may be empty
#   PULUMI_COMMAND_STDOUT  previous output of up; certificates that still match the settings are
#                          reused
. ../../host/library/prelude.sh
. ../../host/library/text.sh
. ../scripts/names.sh
. ./issue.sh

SUBJECT="certificates of the etcd cluster"

check() { require_program openssl openssl; }

up() {
  local output
  umask 077
  # Print the keys only after everything has succeeded, because Pulumi's error for a failed command
  # repeats the command's output.
  output=$(print_certificates)
  echo "$output"
}

down() { :; }

print_certificates() {
  local reusable_lines last_ca
  # $dockernet_scratch is this run's private temporary folder. verbs.sh removes the folder even
  # after a failure or a timeout.
  cd "${dockernet_scratch:?}" || exit
  reusable_lines=$(list_reusable_lines) || exit
  read_authorities "$reusable_lines"
  last_ca=$(print_entry "$reusable_lines" ca)
  # A new rotation label reissues every certificate, even if the CA stays the same.
  if [ -z "$last_ca" ] || has_new_rotation "$reusable_lines"; then reusable_lines=; fi
  echo "settings -$ROTATION $DAYS"
  if [ -n "$former_ca" ]; then echo "former $former_ca"; fi
  echo "ca $current_ca"
  echo "next $next_ca"
  save_signing_authority "$current_ca" || exit
  print_client_line "$reusable_lines"
  print_named_lines "$reusable_lines"
  print_member_lines "$reusable_lines"
}

# Prints this script's previous output, without the certificates that etcd would reject.
list_reusable_lines() {
  local line
  echo "${PULUMI_COMMAND_STDOUT:-}" | while read -r line; do
    if is_reusable_line "$line"; then echo "$line"; fi
  done
}

# is_reusable_line LINE: false for a certificate that is in DISCARDED, or that has explicit curve
# parameters instead of a named curve. Earlier releases used `openssl genpkey`, which writes
# explicit parameters under LibreSSL.
is_reusable_line() {
  local certificate description serial
  case $1 in
  "member "*) certificate=${1#member * * } ;;
  "named "*) certificate=${1#named * } ;;
  "former "* | "ca "* | "next "* | "client "*) certificate=${1#* } ;;
  *) return 0 ;;
  esac
  description=$(print_certificate_text "${certificate%% *}") ||
    refuse "openssl could not read a certificate from the Pulumi state"
  serial=$(echo "$description" | sed -n 's/^serial=//p') || exit
  if contains "$description" "Field Type:"; then return 1; fi
  ! has_word "${DISCARDED-}" "${serial:-none}"
}

# print_entry LINES WORDS: finds the first line that begins with WORDS, and prints the rest of the
# line. Prints nothing if there is no such line.
print_entry() {
  local lines="$NEWLINE$1" beginning="$NEWLINE$2 "
  local rest
  contains "$lines" "$beginning" || return 0
  rest=${lines#*"$beginning"}
  echo "${rest%%"$NEWLINE"*}"
}

# read_authorities LINES: sets former_ca to a certificate or to nothing, and current_ca and next_ca
# to "CERTIFICATE KEY". Creates the CAs that LINES lack, and rotates the CAs if that is due.
read_authorities() {
  former_ca=$(print_entry "$1" former)
  current_ca=$(print_entry "$1" ca)
  next_ca=$(print_entry "$1" next)
  [ -n "$next_ca" ] || next_ca=$(issue_authority) || exit
  if [ -z "$current_ca" ]; then
    current_ca=$(issue_authority) || exit
  elif has_new_rotation "$1" && [ -z "${KEEPS_CA-}" ]; then
    former_ca=${current_ca%% *}
    current_ca=$next_ca
    next_ca=$(issue_authority) || exit
  fi
}

# has_new_rotation LINES
has_new_rotation() {
  local last_settings
  last_settings=$(print_entry "$1" settings)
  case $last_settings in "-${ROTATION?} "*) return 1 ;; esac
}

# print_client_line REUSABLE_LINES
print_client_line() {
  local pair
  pair=$(print_entry "$1" client)
  [ -n "$pair" ] || pair=$(issue_leaf client "$CLIENT_CN") || exit
  echo "client $pair"
}

# print_named_lines REUSABLE_LINES
print_named_lines() {
  local name pair
  for name in ${CLIENTS-}; do
    pair=$(print_entry "$1" "named $name")
    [ -n "$pair" ] || pair=$(issue_leaf client "$name") || exit
    echo "named $name $pair"
  done
}

# print_member_lines REUSABLE_LINES
print_member_lines() {
  local name address pair
  echo "${MEMBERS:?}" | while read -r name address; do
    pair=$(print_entry "$1" "member $name $address")
    [ -n "$pair" ] || pair=$(issue_leaf member "$MEMBER_CN" "$address") || exit
    echo "member $name $address $pair"
  done
}
