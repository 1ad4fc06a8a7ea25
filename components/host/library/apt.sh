# Calls apt and dpkg for packages.sh. A script must include this file after prelude.sh.
#
# Variables:
#   LOOK_SEC  set during read-only checks (look.sh), which must not download anything

has_apt() { command -v apt-get >/dev/null; }

# apt_get ARGUMENT...: runs apt-get, retrying for up to ten minutes while another apt process holds
# a lock, as a new host's first unattended upgrade does. The option DPkg::Lock::Timeout is not
# enough, because it covers only one of apt's locks.
apt_get() {
  local start_sec now_sec errors lock_error has_announced_wait=
  start_sec=$(date +%s) || exit
  until errors=$(try_apt_get "$@" 2>&1 >/dev/null); do
    lock_error=$(echo "$errors" | sed -n 's/.*\(Could not get lock.*\)/\1/p' | head -n 1)
    [ -n "$lock_error" ] || refuse "apt-get $1 failed: $(echo "$errors" | tail -n 3)"
    now_sec=$(date +%s) || exit
    [ "$((now_sec - start_sec))" -lt 600 ] ||
      refuse "apt-get $1 waited for ten minutes for another apt process: $lock_error. Try again when that process has ended"
    [ -n "$has_announced_wait" ] ||
      report_at_once "apt-get $1 waits up to ten minutes for another apt process, such as a new host's first upgrade: $lock_error"
    has_announced_wait=yes
    sleep 2
  done
}

try_apt_get() { DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -qq "$@" </dev/null; }

# report_at_once MESSAGE: verbs.sh holds a verb's messages back until the verb ends, so write to the
# standard error of the outermost shell. /proc can reopen that stream only if it is a pipe.
report_at_once() {
  if [ -p "/proc/$$/fd/2" ] && (echo "$1" >>"/proc/$$/fd/2") 2>/dev/null; then return; fi
  echo "$1" >&2
}

has_fresh_apt_lists=

# Updates apt's package lists once per run, because the lists in a machine's image refer to files
# that the mirror no longer has.
update_apt_lists() {
  [ -z "${LOOK_SEC-}" ] ||
    refuse "cannot tell which version apt would install; run apt-get update there" 3
  [ -z "$has_fresh_apt_lists" ] || return 0
  await_cloud_init
  apt_get update
  has_fresh_apt_lists=yes
}

# Waits for cloud-init, which may still be writing apt's sources on a new machine. Only a timeout is
# fatal, because other exit codes just report cloud-init's own errors.
await_cloud_init() {
  local exit_code=0
  command -v cloud-init >/dev/null || return 0
  timeout 300 cloud-init status --wait >/dev/null 2>&1 </dev/null || exit_code=$?
  [ "$exit_code" -ne 124 ] ||
    refuse "cloud-init has not finished after five minutes; cloud-init status --long shows what it does"
}

# print_apt_candidate PACKAGE: prints the upstream version that apt would install, or nothing if apt
# has no such package. The Dir::Cache options stop apt from writing cache files.
print_apt_candidate() {
  local policy
  policy=$(apt-cache -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= policy "$1") || return
  echo "$policy" | sed -n 's/^ *Candidate: *\([0-9]*:\)\{0,1\}\([0-9][0-9.]*\).*/\2/p'
}

# list_affected_packages install|purge PACKAGE...: prints the packages that apt-get would newly
# install, or would remove.
list_affected_packages() {
  local plan
  plan=$(apt-get --simulate --no-install-recommends "$@" 2>&1 </dev/null) ||
    refuse "apt-get $1 would fail: $(echo "$plan" | tail -n 3)"
  case $1 in
  install) echo "$plan" | awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }' ;;
  *) echo "$plan" | awk '$1 == "Remv" || $1 == "Purg" { print $2 }' ;;
  esac
}

# print_package_status PACKAGE: prints the package's dpkg status, such as installed or config-files.
# Prints nothing if the host has no trace of the package.
print_package_status() {
  local status exit_code=0
  has_apt || return 0
  status=$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) || exit_code=$?
  # dpkg-query exits with code 1 if it does not know the package.
  [ "$exit_code" -le 1 ] ||
    refuse "cannot tell whether $1 is installed; dpkg-query -W $1 says why" 3
  [ "$status" = not-installed ] || echo "$status"
}

# dpkg --configure fails for half-unpacked packages. That failure is ignored, because the next call
# of apt repairs or removes those packages.
configure_pending_packages() {
  DEBIAN_FRONTEND=noninteractive dpkg --configure --pending >/dev/null 2>&1 </dev/null || :
}
