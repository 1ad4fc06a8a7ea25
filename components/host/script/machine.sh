# shellcheck source-path=components/host/script
# Keeps a script from running on the wrong VM. A floating address, and a host key that the program
# injects, may lead to the VM's successor. verbs.sh includes this file.
#
# Variables on a VM that the program creates:
#   MACHINE            the cloud's id of the VM, which the VM's successor may get too
#   STORAGE            the cloud's id of the engine's storage, if the object lives on that storage
#   dockernet_machine  the VM's serial, which is new for each machine
#   dockernet_storage  the serial of STORAGE
#   dockernet_token    the token that the stack has left on the VM; may be empty
. ../machines/token.sh

# dockernet_check_machine VERB: exits unless this is the machine that the step is meant for.
dockernet_check_machine() {
  [ -n "${dockernet_token-}" ] || return 0
  # An object on the engine's storage has moved to the successor.
  if [ "$1" = down ] && [ -n "${dockernet_storage-}" ]; then return; fi
  case $1-$(dockernet_find_token "$dockernet_token") in
  *-present | receipt-absent) return ;;
  down-absent) exit 0 ;; # The object has ended with its VM.
  *-absent)
    echo "this is another machine than the recorded VM, and was left unchanged; run pulumi up again, without --target" >&2
    ;;
  *)
    echo "cannot read $dockernet_tokens, which shows whether this is the recorded VM; dmesg may show the cause" >&2
    ;;
  esac
  exit 1
}
