# shellcheck source-path=components/practice/vm
# Waits until a virtual machine is ready (answers.sh), and prints the version of the VM's engine. If
# the VM is not running, for example after this host rebooted, the VM is first started from its
# existing disk.
#
# Variables, in addition to those of answers.sh:
#   NAME             the VM's name
#   OWNER            the owner mark, as project/stack
#   ACCELERATION     `kvm`, or `tcg` for software emulation
#   WITHIN           the time limit for the VM to become ready with KVM, in seconds
#   EMULATED_WITHIN  the time limit in software emulation, in seconds
#   ID               the VM's resource id; a recreated VM has a new id, which reruns this script
. ../../host/library/prelude.sh
. ./machines.sh
. ./health.sh
. ./supervisor.sh
. ../node/answers.sh

NODE=${NAME:?}
SUBJECT="virtual machine $NAME"

check() { :; }

ended() { ! running; }

# last_lines: prints QEMU's log, and the end of the VM's console.
last_lines() {
  cat "$VMS/$NAME/qemu.log"
  tail -n 20 "$VMS/$NAME/console.log"
}

# up: starts the VM if needed, and waits until the VM is ready. In software emulation an SSH login
# takes several seconds, so each connection attempt gets more time.
up() {
  again
  case ${ACCELERATION:?} in
  kvm) await_engine "${WITHIN:?}" 3 ;;
  *) await_engine "${EMULATED_WITHIN:?}" 20 ;;
  esac
}

holds() {
  as_root
  state=$(machine_state)
  case $state in
  running) ;;
  damaged*) refuse "${state#damaged }; only a new one, with an empty disk, can take its place: npx lab recover ENVIRONMENT" ;;
  *) drifted "${state#* }" ;;
  esac
}

down() { :; }
