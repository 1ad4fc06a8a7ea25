# shellcheck shell=sh
# Installs packages with apt and removes them again, along with their dependencies. Several scripts
# on one host may need the same package, so a ledger records which packages dockernet installed and
# which scripts need them. A script must include this file after prelude.sh.
#
# Variables:
#   LOOK_SEC  set during read-only checks (look.sh), which must not download anything

# The package ledger is a folder with these files:
#   installed   the packages that dockernet installed
#   needs.USER  the packages that the script named USER needs
#   unfinished  the packages being installed; exists only until apt has finished
#   shared      the packages whose settings or data were on the host before dockernet installed them
LEDGER=/var/lib/dockernet-packages

has_apt() { command -v apt-get >/dev/null; }

# locked COMMAND...: runs the command under a host-wide lock, so that only one script at a time
# installs or removes programs.
locked() {
  exec 9</usr/local
  flock -w 1200 9 || refuse "another script on this host has been installing programs for twenty minutes"
  "$@"
  exec 9>&-
}

# apt_get ARGUMENT...: runs apt-get, retrying for up to ten minutes while another apt process holds
# a lock, as a new host's first unattended upgrade does. The option DPkg::Lock::Timeout is not
# enough, because it covers only one of apt's locks.
apt_get() {
  end=$(($(date +%s) + 600)) waits=
  until said=$(DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get -qq "$@" 2>&1 >/dev/null </dev/null); do
    held_lock=$(printf '%s\n' "$said" | sed -n 's/.*\(Could not get lock.*\)/\1/p' | head -n 1)
    [ -n "$held_lock" ] || refuse "apt-get $1 failed: $(printf '%s\n' "$said" | tail -n 3)"
    [ "$(date +%s)" -lt "$end" ] || refuse "apt-get $1 waited for ten minutes for another apt process: $held_lock. Try again when that process has ended"
    [ -n "$waits" ] || say_now "apt-get $1 waits up to ten minutes for another apt process, such as a new host's first upgrade: $held_lock"
    waits=yes
    sleep 2
  done
}

# say_now MESSAGE: verbs.sh holds a verb's messages back until the verb ends, so write to the
# standard error of the outermost shell. /proc can reopen that stream only if it is a pipe.
say_now() {
  if [ -p "/proc/$$/fd/2" ] && (echo "$1" >>"/proc/$$/fd/2") 2>/dev/null; then return; fi
  echo "$1" >&2
}

# await_cloud_init: waits for cloud-init, which may still be writing apt's sources on a new machine.
# Only a timeout is fatal, because other exit codes just report cloud-init's own errors.
await_cloud_init() {
  command -v cloud-init >/dev/null || return 0
  timeout 300 cloud-init status --wait >/dev/null 2>&1 </dev/null || [ $? != 124 ] ||
    refuse "cloud-init has not finished after five minutes; cloud-init status --long shows what it does"
}

# Update apt's package lists once per run, because the lists in a machine's image refer to files
# that the mirror no longer has.
has_lists=
fetch_lists() {
  [ -z "${LOOK_SEC-}" ] || refuse "cannot tell which version apt would install; run apt-get update there" 3
  [ -z "$has_lists" ] || return 0
  await_cloud_init
  apt_get update
  has_lists=yes
}

# candidate PACKAGE: prints the upstream version that apt would install. The Dir::Cache options stop
# apt from writing cache files.
candidate() {
  apt-cache -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= policy "$1" |
    sed -n 's/^ *Candidate: *\([0-9]*:\)\{0,1\}\([0-9][0-9.]*\).*/\2/p' | grep .
}

# simulated VERB PACKAGE...: prints the packages that `apt-get VERB` would newly install or remove.
simulated() {
  plan=$(apt-get --simulate --no-install-recommends "$@" 2>&1 </dev/null) || refuse "apt-get $1 would fail: $(echo "$plan" | tail -n 3)"
  case $1 in
  install) echo "$plan" | awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }' ;;
  *) echo "$plan" | awk '$1 == "Remv" || $1 == "Purg" { print $2 }' ;;
  esac
}

# status_of PACKAGE: prints the package's dpkg status, such as installed or config-files. Prints
# nothing if the host has no trace of the package.
status_of() {
  has_apt || return 0
  # dpkg-query exits with code 1 if it does not know the package.
  known=$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) || [ $? = 1 ] ||
    refuse "cannot tell whether $1 is installed; dpkg-query -W $1 says why" 3
  [ "$known" = not-installed ] || echo "$known"
}

# can_have PROGRAM:PACKAGE...: exits with an error if a program is missing and the host has no apt
# to install it with.
can_have() {
  for pair; do has_program "${pair%:*}" || has_apt || require_program "${pair%:*}" "${pair#*:}"; done
}

# need_programs USER PROGRAM:PACKAGE...: records in the package ledger that the script named USER
# (such as etcd) needs these packages, and installs the package of each missing program.
need_programs() {
  needer=$1 lacking='' needed=''
  shift
  for pair; do
    has_program "${pair%:*}" || lacking="$lacking ${pair#*:}"
    needed="$needed ${pair#*:}"
  done
  [ -n "$lacking" ] || [ -d "$LEDGER" ] || return 0
  mkdir -p "$LEDGER"
  # shellcheck disable=SC2086 # one word a package
  add_to "needs.$needer" $needed
  finish_packages
  # shellcheck disable=SC2086
  [ -z "$lacking" ] || install_packages $lacking
}

# add_to FILE PACKAGE...: adds the packages to FILE, one of the package lists in the ledger folder,
# skipping duplicates.
add_to() {
  list=$LEDGER/$1
  shift
  for package; do grep -Fqsx "$package" "$list" || echo "$package" >>"$list"; done
}

# install_packages PACKAGE...: installs packages. The ledger is written before apt runs, so that an
# interrupted installation can be resumed or undone.
install_packages() {
  fetch_lists
  new_packages=$(simulated install "$@")
  for each in $new_packages; do
    status=$(status_of "$each") || exit
    if [ "$status" = config-files ]; then add_to shared "$each"; fi
    add_to installed "$each"
  done
  echo "$*" >"$LEDGER/unfinished"
  sync "$LEDGER"/*
  apt_get install --no-install-recommends --no-remove -o APT::Keep-Downloaded-Packages=false "$@"
  rm "$LEDGER/unfinished"
}

finish_packages() {
  [ -e "$LEDGER/unfinished" ] || return 0
  # dpkg --configure fails for half-unpacked packages. Ignore the failure, because apt repairs those
  # packages next.
  DEBIAN_FRONTEND=noninteractive dpkg --configure --pending >/dev/null 2>&1 </dev/null || :
  fetch_lists
  apt_get install --fix-broken --no-install-recommends --no-remove
  # Resume an interrupted installation only for the packages that a script still needs. Installing
  # the others would be unsafe: a script that was rolled back has also undone its precautions, such
  # as masking etcd.service.
  still_needed=$(tr ' ' '\n' <"$LEDGER/unfinished" | grep -Fx -e "$(cat "$LEDGER"/needs.*)") || [ $? = 1 ]
  if [ -z "$still_needed" ]; then
    rm "$LEDGER/unfinished"
    return
  fi
  # shellcheck disable=SC2086 # one word a package
  install_packages $still_needed
}

# release_packages USER [PACKAGE...]: records that the script USER no longer needs the given
# packages, or any package if none is given. Then removes the packages that dockernet installed and
# that no script needs. BEFORE_PURGE may name a function to call between `apt-get remove` and
# `apt-get purge`.
release_packages() {
  [ -d "$LEDGER" ] || return 0
  needs=$LEDGER/needs.$1
  shift
  if [ $# -eq 0 ]; then rm -f "$needs"; else drop_from "$needs" "$@"; fi
  if [ -e "$LEDGER/unfinished" ]; then DEBIAN_FRONTEND=noninteractive dpkg --configure --pending >/dev/null 2>&1 </dev/null || :; fi
  unneeded=$(removable)
  shared=$(echo "$unneeded" | grep -Fx -e "$(cat "$LEDGER/shared" 2>/dev/null)" || :)
  own=$(echo "$unneeded" | grep -Fvx -e "$shared" || :)
  # shellcheck disable=SC2046,SC2086 # one word a package
  {
    [ -z "$unneeded" ] || apt_get remove $unneeded
    ${BEFORE_PURGE-}
    [ -z "$own" ] || apt_get purge $own
    drop_from "$LEDGER/installed" $unneeded
  }
  ls "$LEDGER"/needs.* >/dev/null 2>&1 || rm -r "$LEDGER"
}

# hand_over_packages USER: stops tracking the packages that the script named USER needs, but leaves
# them installed, as if the host's administrator had installed them.
hand_over_packages() {
  [ -e "$LEDGER/needs.$1" ] || return 0
  # shellcheck disable=SC2046 # one word a package
  drop_from "$LEDGER/installed" $(cat "$LEDGER/needs.$1")
  release_packages "$1"
}

# drop_from PATH PACKAGE...: removes the package names from the list in the file PATH, which is part
# of the package ledger.
drop_from() {
  list=$1
  shift
  [ -e "$list" ] || return 0
  for package; do
    grep -Fvx "$package" "$list" >"$LEDGER/next" || :
    mv "$LEDGER/next" "$list"
  done
}

# removable: prints the packages that dockernet installed, that no script needs, and that no other
# package depends on.
removable() {
  needed=$(cat "$LEDGER"/needs.* 2>/dev/null | xargs -r apt-cache depends --recurse --installed --important 2>/dev/null | grep '^[a-z0-9]' || :)
  needed=$(echo "$needed" | cat - "$LEDGER"/needs.* 2>/dev/null || :)
  free=$(grep -Fsvx -e "$needed" "$LEDGER/installed" | while read -r each; do
    status=$(status_of "$each") || exit
    [ -z "$status" ] || echo "$each"
  done) || exit
  [ -n "$free" ] || return 0
  # shellcheck disable=SC2086 # one word a package
  if takes_only_free $free; then
    echo "$free"
    return
  fi
  for each in $free; do if takes_only_free "$each"; then echo "$each"; fi; done
}

takes_only_free() {
  taken=$(simulated purge "$@") || exit
  ! echo "$taken" | grep . | grep -Fqvx "$free"
}
