# shellcheck shell=sh
# leave ID SECONDS: stops a container in its turn, just before the provider would. Engines up to 28.0 miscount a network's endpoints
# if two containers stop at once. stay ID: undoes that.
case $1 in
leave)
  case $(docker version --format '{{.Server.Version}}') in
  1?.* | 2[0-7].* | 28.0.*)
    # The network namespace is a lock that all users of a host share, and that leaves no file.
    if command -v flock && [ -e /proc/self/ns/net ]; then { flock -w 600 9 && docker stop -t "$3" "$2"; } 9</proc/self/ns/net; fi
    ;;
  esac
  ;;
stay) found=$(docker ps -aq --filter "id=$2" --filter status=exited) && { [ -z "$found" ] || docker start "$2"; } ;;
esac
