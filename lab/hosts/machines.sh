# shellcheck source-path=lab/hosts
# The `machines` function prints a line `machine NAME OWNER STATE PROBLEM` for each virtual machine
# (PracticeVm) on this host. components/practice/vm/health.sh defines the states. If only root may
# list the machines, the function prints `machine.hidden USER`. The script changes nothing on the
# host and takes no variables.
. ../../components/host/library/owned.sh
. ../../components/practice/vm/machines.sh
. ../../components/practice/vm/health.sh

machines() {
  if [ -d "$VMS" ] && [ "$(id -u)" -ne 0 ]; then echo "machine.hidden $(id -un)"; fi
  for path in "$VMS"/*/; do
    if [ -d "$path" ]; then
      NAME=$(basename "$path")
      echo "machine $NAME $(print_folder_owner "${path%/}") $(machine_state)"
    fi
  done
}
