# shellcheck source-path=components/host/access/serials
# Prints as `KEY VALUE` lines what tells this machine from a predecessor. Changes nothing.
#   token STATE  whether the machine has the token in the variable TOKEN; left out if TOKEN is empty
#   writable     this login can leave a token
#   blank        the machine has no container, no volume and no file of dockernet
. ../../machines/token.sh

is_blank() {
  for path in /var/lib/dockernet* /etc/dockernet* /etc/systemd/system/dockernet*; do
    if [ -e "$path" ] || [ -L "$path" ]; then return 1; fi
  done
  if command -v docker >/dev/null; then
    objects=$(timeout 10 docker ps --all --quiet && timeout 10 docker volume ls --quiet) || return 1
    [ -z "$objects" ]
  else
    [ ! -e /var/lib/docker/volumes ]
  fi
}

if [ -w "${dockernet_tokens%/*}" ]; then echo writable; fi
if [ -n "${TOKEN?}" ]; then
  echo "token $(dockernet_find_token "$TOKEN")"
elif is_blank </dev/null 2>/dev/null; then
  echo blank
fi
