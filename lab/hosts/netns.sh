# namespaces [PID...]: prints `process PID INODE` for each PID, and `netns INODE FILE INTERFACES`
# for each network namespace on the host, starting with the host's own namespace. The script needs
# root and changes nothing. Variables:
#   BRIEF  if not empty, the interfaces in the namespaces of the given PIDs are not listed

namespaces() {
  processes=$(for pid; do echo "/proc/$pid/ns/net"; done | xargs -r stat -L -c '%n %i' 2>/dev/null | sed 's|^/proc/\([0-9]*\)/ns/net|process \1|')
  echo "$processes"
  {
    [ -z "${BRIEF?}" ] || echo "$processes"
    stat -L -c '%i %n' /proc/self/ns/net /var/run/netns/* /var/run/docker/netns/* \
      /var/run/docker/netns/overlay/*
    # Sort by PID to enter each namespace through its oldest process, which is the least likely to
    # exit.
    stat -L -c '%i %n' /proc/[0-9]*/ns/net | sort -t / -k 3n
  } 2>/dev/null | awk '$1 == "process" { brief[$3] = 1 } NF == 2 && !seen[$1]++ { print $0, brief[$1] }' | while read -r inode file brief; do
    found=
    # Skip a namespace that cannot be entered, because its process may have exited since the
    # listing.
    if [ -z "$brief" ] || [ "$file" = /proc/self/ns/net ]; then found=$(nsenter --net="$file" ip -j -d address show 2>/dev/null) || continue; fi
    printf 'netns %s %s %s\n' "$inode" "$file" "${found:-[]}"
  done
}
