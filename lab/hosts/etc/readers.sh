# Tells which users run in a container, and what they may read. The script changes nothing.

# credentials ID PID: prints `UID GID CAPABILITIES GROUPS` for each kind of process in a container,
# oldest first. The ids are those of the host.
credentials() {
  # If the engine runs on another machine, PID belongs to an unrelated process.
  grep -qsF -e "$1" "/proc/$2/cgroup" || return
  grep -lsF -e "$1" /proc/[0-9]*/cgroup | sort -t / -k 3n | sed 's/cgroup$/status/' | xargs -r cat 2>/dev/null |
    awk '$1 == "Uid:" { uid = $5 } $1 == "Gid:" { gid = $5 }
      $1 == "Groups:" { groups = gid; for (n = 2; n <= NF; n++) groups = groups "," $n }
      $1 == "CapEff:" && !seen[uid, groups, $2]++ { print uid, gid, $2, groups }'
}

# users ID PID
users() { credentials "$@" | sed 's/^/user /'; }

# denied ID PID NAME: prints `denied PATH UID` for each user of a container who cannot read
# /etc/NAME, because of the permissions of PATH. The kernel decides, so ACLs count too. Prints
# `unasked yes` if the kernel cannot be asked.
denied() {
  if [ "$(id -u)" -ne 0 ] || ! command -v setpriv >/dev/null || ! all=$(credentials "$1" "$2" | grep .) ||
    [ -L "/proc/$2/root/etc" ] || ! cd "/proc/$2/root/etc" || [ -L "$3" ]; then
    said=$(timeout 8 docker exec "$1" head -c 1 "/etc/$3" 2>&1) && return
    case $said in
    *"$3"*"ermission denied"*) echo "denied /etc/$3" ;;
    *"$3"*"No such file"*) ;;
    *) echo "unasked yes" ;;
    esac
    return
  fi
  echo "$all" | while read -r uid gid capabilities groups; do
    # CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH override the permissions.
    [ $((0x$capabilities & 6)) -eq 0 ] || continue
    # shellcheck disable=SC2016 # variables of the shell that is started
    setpriv --reuid="$uid" --regid="$gid" --groups="$groups" --securebits=+noroot --inh-caps=-all sh -c '
      if [ ! -x . ]; then echo "denied /etc $1"; elif [ -e "$0" ] && [ ! -r "$0" ]; then echo "denied /etc/$0 $1"; fi' "$3" "$uid" 2>/dev/null ||
      echo "unasked yes"
  done
}
