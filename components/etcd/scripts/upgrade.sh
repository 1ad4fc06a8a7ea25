# shellcheck source-path=components/etcd/scripts
# Checks that the configured etcd version can take over the data that the member NAME wrote with its
# previous version (https://etcd.io/docs/v3.6/upgrades/). The configured version is wanted_version,
# which the checks of install.sh set.
#
# Variable:
#   V2  yes if the member serves the v2 API, otherwise no
. ./membership.sh

# The first patch release of etcd 3.5 that can be safely upgraded to 3.6
# (https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/).
LEAST_OF_3_5=32
# This etcd key (v3 API) is set if the cluster served the v2 API in the past.
SERVED_V2_KEY=dockernet/served-v2

is_upgrade=no
last_version=

# Refuses an etcd version that cannot use the member's existing data. Sets last_version to the
# member's previous version, and is_upgrade to yes if the minor version changes.
check_upgrade() {
  local last_minor wanted_minor cluster_minor
  has_data || return 0
  read_own_urls
  last_version=$(print_last_version) || exit
  check_running_package
  last_minor=$(print_minor_version "$last_version")
  wanted_minor=$(print_minor_version "${wanted_version:?}")
  if [ -z "$last_version" ] || [ "$last_minor" = "$wanted_minor" ]; then return 0; fi
  if is_healthy "$own_client_url" 2; then
    cluster_urls=$own_client_url
  else
    find_cluster 2 || :
  fi
  cluster_minor=$(print_cluster_minor) || exit
  check_version_step "${cluster_minor:-$last_minor}" "$wanted_minor"
  if [ "$wanted_minor" -ge 6 ]; then check_upgrade_to_3_6; fi
  # shellcheck disable=SC2034 # used by resume.sh
  is_upgrade=yes
}

# apt restarts no member, so a member may still run an older etcd than its package has.
check_running_package() {
  local folder
  [ -n "${LEAST_VERSIONS-}" ] && [ -n "$last_version" ] || return 0
  folder=$(print_last_program_folder) || exit
  [ "$SOURCE-$folder" = package-/usr/bin ] || return 0
  check_least_version "$last_version" "the running member"
}

# Prints the etcd version of the running member, or else of the binary that the member was last
# started with. Prints nothing if that binary is gone or damaged, so that up can replace it.
print_last_version() {
  local versions last_command
  versions=$(print_versions "$own_client_url") || return
  if [ -n "$versions" ]; then
    echo "${versions% *}"
    return
  fi
  last_command=$(print_last_command) || return
  print_etcd_version "${last_command%% *}" 2>/dev/null || :
}

# Prints the minor version that the cluster has agreed on, or nothing if no member responds.
print_cluster_minor() {
  local versions
  [ -n "$cluster_urls" ] || return 0
  versions=$(print_versions "${cluster_urls%%,*}") || return
  print_minor_version "${versions#* }"
}

# check_version_step CLUSTER_MINOR WANTED_MINOR
check_version_step() {
  if [ "$2" -lt "$1" ]; then
    refuse "its cluster is etcd 3.$1, and a downgrade to $wanted_version is not supported: keep 3.$1, or make a new cluster of 3.$2 and restore the keys of a backup into it"
  fi
  if [ "$2" -gt $(($1 + 1)) ]; then
    refuse "its cluster is etcd 3.$1, and an upgrade cannot skip a minor version: set $(print_version_before "$2") before $wanted_version"
  fi
}

# print_version_before MINOR: prints the version that a cluster must run before an upgrade to
# 3.MINOR.
print_version_before() {
  if [ "$1" -eq 6 ]; then
    echo "3.5.$LEAST_OF_3_5 or a later 3.5"
  else
    echo "3.$(($1 - 1))"
  fi
}

# Without a quorum, only the member's own last command line can be checked.
check_upgrade_to_3_6() {
  served_v2_mark=
  if [ -n "$cluster_urls" ]; then
    check_patch_releases
    retry_until_answer read_served_v2_mark
  fi
  if has_served_v2 || [ "$served_v2_mark" = yes ]; then
    refuse "its cluster has served the v2 API, and etcd 3.6 fails on the v2 writes left in its log: copy the v3 keys into a new cluster of $wanted_version"
  fi
}

check_patch_releases() {
  local urls url versions version
  retry_until_answer read_member_rows
  urls=$(print_row_client_url "$member_rows") || exit
  for url in $urls; do
    versions=$(print_versions "$url") || exit
    version=${versions% *}
    case $version in
    3.5.*)
      [ "${version##*.}" -ge "$LEAST_OF_3_5" ] ||
        refuse "the member at $url is etcd $version: set $(print_version_before 6) before $wanted_version"
      ;;
    esac
  done
}

# Sets served_v2_mark to the value of SERVED_V2_KEY. Fails if the cluster does not respond.
read_served_v2_mark() { served_v2_mark=$(print_key "$cluster_urls" "$SERVED_V2_KEY"); }

# Succeeds if the member was last started with the v2 API enabled, which is the default of etcd 3.3.
has_served_v2() {
  local last_command last_minor
  last_command=$(print_last_command) || exit
  if has_word "$last_command" --enable-v2; then return 0; fi
  if has_word "$last_command" --enable-v2=false; then return 1; fi
  last_minor=$(print_minor_version "$last_version")
  [ "$last_minor" = 3 ]
}

# If the member is about to stop serving the v2 API, records in SERVED_V2_KEY that the API was
# served. A later upgrade to etcd 3.6, which removed that API, can then still be refused. The write
# may fail, because a member without a quorum must be able to start.
record_v2_use() {
  if [ "$V2" = no ] && has_served_v2; then
    run_etcdctl "$own_client_url" 3 put "$SERVED_V2_KEY" yes >/dev/null || :
  fi
}
