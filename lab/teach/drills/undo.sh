# Helper functions for the scripts that apply and undo a drill's fault. Most of the functions test
# whether an object still exists before a script changes the object. If a test itself cannot run,
# the script exits with an error, and the drill's journal is kept so that the undo can be retried.

# says TEXT COMMAND...: succeeds if the command's output contains TEXT. Exits the script if the
# command fails.
says() {
  text=$1
  shift
  said=$("$@") || exit 1
  case $said in *"$text"*) ;; *) return 1 ;; esac
}

# runs ID PID: succeeds if the container is still running with this PID, which means that the
# container has not been restarted.
runs() { says "$1" docker ps --quiet --no-trunc && says "<$2>" docker inspect --format '<{{.State.Pid}}>' "$1"; }

# has_namespace NAME MARK: succeeds if the network namespace exists and has the owner mark MARK.
has_namespace() { [ -e "/var/run/netns/$1" ] && says "\"ifalias\":\"$2\"" ip -n "$1" -j link show dev lo; }

# has_link NAME [COMMAND...]: succeeds if the interface NAME exists. COMMAND is an optional prefix
# that enters the network namespace to search.
has_link() {
  link=$1
  shift
  says "\"ifname\":\"$link\"" "$@" ip -j link show
}

# has_rule COMMAND...: runs an `iptables -C` command and succeeds if the rule exists. iptables exits
# with 1 for a missing rule; any other failure exits the script.
has_rule() {
  "$@" 2>/dev/null && return
  [ $? = 1 ] || exit 1
  return 1
}

# edit_hosts CONTAINER EXPRESSION: applies a sed expression to the container's /etc/hosts. The file
# is bind-mounted into the container, so the file is overwritten in place instead of replaced.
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
