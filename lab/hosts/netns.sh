# shellcheck shell=sh
# Verb: namespaces [PID...]. Prints `netns INODE FILE INTERFACES` for each network namespace of a
# host, its own first, and `process PID INODE` for each PID. Needs root; changes nothing. Variable:
# BRIEF, not empty to leave out the INTERFACES of the PIDs.

namespaces() {
  processes=$(for pid; do echo "/proc/$pid/ns/net"; done | xargs -r stat -L -c '%n %i' 2>/dev/null | sed 's|^/proc/\([0-9]*\)/ns/net|process \1|')
  echo "$processes"
  {
    [ -z "${BRIEF?}" ] || echo "$processes"
    stat -L -c '%i %n' /proc/self/ns/net /var/run/netns/* /var/run/docker/netns/*
    # The oldest process of a namespace is the likeliest to stay.
    stat -L -c '%i %n' /proc/[0-9]*/ns/net | sort -t / -k 3n
  } 2>/dev/null | awk '$1 == "process" { brief[$3] = 1 } NF == 2 && !seen[$1]++ { print $0, brief[$1] }' | while read -r inode file brief; do
    found=
    # It may have ended since.
    if [ -z "$brief" ] || [ "$file" = /proc/self/ns/net ]; then found=$(nsenter --net="$file" ip -j -d address show 2>/dev/null) || continue; fi
    printf 'netns %s %s %s\n' "$inode" "$file" "${found:-[]}"
  done
}
