# print_random_hex BYTES: prints two hexadecimal digits for each random byte.
print_random_hex() {
  local bytes
  bytes=$(od -An -N"$1" -tx1 /dev/urandom) || return
  echo "$bytes" | tr -d ' \n'
}
