# Finds out whether this host's kernel has a module, without loading the module.

# print_module_state NAME: prints `available` if the kernel has the module, `missing` if the module
# is absent or disabled, and `unknown` if the host gives no way to find out.
print_module_state() {
  local module="$1" release modules_folder
  release=$(uname -r) || return
  modules_folder=/lib/modules/$release
  if [ -d "/sys/module/$module" ] || grep -qs "/$module\.ko" "$modules_folder/modules.builtin"; then
    echo available
  elif [ ! -d "$modules_folder" ] || ! command -v modprobe >/dev/null; then
    print_configured_module_state "$module" "$release"
  elif is_module_loadable "$module"; then
    echo available
  else
    echo missing
  fi
}

# print_configured_module_state NAME KERNEL_RELEASE: like print_module_state, but judges by the
# kernel's build configuration. A host may have that configuration in either of two places, or in
# neither.
print_configured_module_state() {
  local option setting
  case $1 in
  br_netfilter) option=BRIDGE_NETFILTER ;;
  esp4) option=INET_ESP ;;
  xt_addrtype) option=NETFILTER_XT_MATCH_ADDRTYPE ;;
  *) option=$(echo "$1" | tr '[:lower:]' '[:upper:]') || return ;;
  esac
  setting=$(zcat /proc/config.gz 2>/dev/null | cat - "/boot/config-$2" 2>/dev/null |
    grep -Em 1 "^(# )?CONFIG_${option}[= ]") || setting=
  case $setting in
  *=y) echo available ;;
  *" is not set") echo missing ;;
  *) echo unknown ;;
  esac
}

# is_module_loadable NAME: a dry run also succeeds for a module that modprobe.d has replaced with a
# command such as /bin/false, so read the steps of the dry run.
is_module_loadable() {
  local steps replacements
  if grep -qsx 1 /proc/sys/kernel/modules_disabled; then return 1; fi
  # A blacklist stops only the kernel's own requests, and Docker loads br_netfilter by name.
  [ "$1" = br_netfilter ] || set -- --use-blacklist "$1"
  steps=$(modprobe --dry-run --verbose "$@" 2>/dev/null) || return 1
  [ -n "$steps" ] || return 1
  replacements=$(echo "$steps" | sed -n '/modprobe/d; /insmod/d; /^install /p') || exit
  [ -z "$replacements" ]
}

is_apparmor_enabled() {
  local is_enabled
  [ -d /sys/kernel/security/apparmor ] || return 1
  read -r is_enabled 2>/dev/null </sys/module/apparmor/parameters/enabled || return 1
  [ "$is_enabled" = Y ]
}
