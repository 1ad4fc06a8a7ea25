# shellcheck shell=sh
# Finds out whether this host's kernel has a module, without loading the module.

# module_state NAME: prints `there` if the kernel module is available, `missing` if the module is
# absent or disabled, and `unknown` if the host gives no way to find out.
module_state() {
  modules=/lib/modules/$(uname -r)
  if [ -d "/sys/module/$1" ] || grep -qs "/$1\.ko" "$modules/modules.builtin"; then
    state=there
  elif [ -d "$modules" ] && command -v modprobe >/dev/null; then
    if would_load "$1"; then state=there; else state=missing; fi
  else
    case $1 in
    br_netfilter) option=BRIDGE_NETFILTER ;;
    esp4) option=INET_ESP ;;
    xt_addrtype) option=NETFILTER_XT_MATCH_ADDRTYPE ;;
    *) option=$(echo "$1" | tr '[:lower:]' '[:upper:]') ;;
    esac
    case $(zcat /proc/config.gz 2>/dev/null | cat - "/boot/config-$(uname -r)" 2>/dev/null | grep -Em 1 "^(# )?CONFIG_${option}[= ]") in
    *=y) state=there ;;
    *" is not set") state=missing ;;
    *) state=unknown ;;
    esac
  fi
  echo "$state"
}

# would_load NAME: a dry run also succeeds for a module that modprobe.d has replaced with a command
# such as /bin/false, so read the steps of the dry run.
would_load() {
  ! grep -qsx 1 /proc/sys/kernel/modules_disabled || return
  # A blacklist stops only the kernel's own requests, and Docker loads br_netfilter by name.
  [ "$1" = br_netfilter ] || set -- --use-blacklist "$1"
  load_steps=$(modprobe --dry-run --verbose "$@" 2>/dev/null) || return
  [ -n "$load_steps" ] && ! echo "$load_steps" | grep '^install ' | grep -Eqv 'modprobe|insmod'
}
