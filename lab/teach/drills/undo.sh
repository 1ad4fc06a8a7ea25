# shellcheck shell=sh
# What the scripts of drills ask before they undo something. A look that fails ends the script, and
# the journal stays.

# says TEXT COMMAND...: whether a command prints a text
says() {
  text=$1
  shift
  said=$("$@") || exit 1
  case $said in *"$text"*) ;; *) return 1 ;; esac
}

# runs ID PID: whether a container runs, and has not been restarted
runs() { says "$1" docker ps --quiet --no-trunc && says "<$2>" docker inspect --format '<{{.State.Pid}}>' "$1"; }

# has_namespace NAME MARK
has_namespace() { [ -e "/var/run/netns/$1" ] && says "\"ifalias\":\"$2\"" ip -n "$1" -j link show dev lo; }

# has_link NAME [COMMAND...]: the command enters another network namespace
has_link() {
  link=$1
  shift
  says "\"ifname\":\"$link\"" "$@" ip -j link show
}

# has_rule COMMAND...: the command is iptables -C, whose exit code is 1 for a missing rule
has_rule() {
  "$@" 2>/dev/null && return
  [ $? = 1 ] || exit 1
  return 1
}

# edit_hosts CONTAINER EXPRESSION: edits its /etc/hosts in place, since the file is mounted
edit_hosts() {
  file=$(docker inspect --format '{{.HostsPath}}' "$1")
  case $file in
  */containers/"$(docker inspect --format '{{.Id}}' "$1")"/hosts) ;;
  *)
    echo "/etc/hosts of $1 is a mounted file, so no drill changes it" >&2
    exit 1
    ;;
  esac
  edited=$(sed "$2" "$file")
  printf '%s\n' "$edited" >"$file"
}
