# Masks secrets in a script's messages. The command provider prints and stores those messages, and
# Pulumi itself masks only the secrets of the stack's settings. verbs.sh includes this file.
#
# Variables (see masking.ts):
#   dockernet_masked   the texts to mask, one on each line
#   dockernet_secrets  names separated by spaces, with PULUMI_COMMAND_STDOUT if the output is secret

dockernet_has_secret_output() {
  case " ${dockernet_secrets-} " in
  *" PULUMI_COMMAND_STDOUT "*) return 0 ;;
  *) return 1 ;;
  esac
}

# Copies standard input, with [secret] in place of each secret. As in mask.ts, a secret of fewer
# than four characters is masked only as a whole word. The secrets reach awk through the pipe,
# because other users can read a program's arguments.
dockernet_mask() (
  set +x # A script's `set -x` would print the secrets.
  {
    dockernet_list_secrets
    echo
    cat
  } | awk '
    function hide(secret, size, at, offset, around, i) {
      size = length(secret)
      while ((offset = index(substr($0, at + 1), secret)) > 0) {
        at += offset
        around = substr(" " $0, at, 1) substr($0, at + size, 1)
        if (size < 4 && around ~ /[A-Za-z0-9]/) continue
        has_secret = 1
        for (i = at; i < at + size; i++) hidden[i]
      }
    }
    !is_text { if ($0 == "") is_text = 1; else secrets[$0]; next }
    {
      split("", hidden)
      has_secret = 0
      for (secret in secrets) hide(secret)
      if (!has_secret) { print; next }
      end = length($0)
      for (at = 1; at <= end; at++) {
        if (!(at in hidden)) printf "%s", substr($0, at, 1)
        else if (!((at - 1) in hidden)) printf "[secret]"
      }
      print ""
    }'
)

# Prints each text to mask on a line that is not empty. A secret output counts with each line and
# each long word, as far as up has printed the output.
dockernet_list_secrets() {
  if [ -n "${dockernet_masked-}" ]; then printf '%s\n' "$dockernet_masked"; fi
  dockernet_has_secret_output || return 0
  printf '%s\n' "${PULUMI_COMMAND_STDOUT-}" | cat - "${dockernet_scratch:?}/out" | awk '
    NF { print }
    {
      count = split($0, words, /[ \t\r=:@",]+/)
      for (i = 1; i <= count; i++) if (length(words[i]) >= 12) print words[i]
    }'
}
