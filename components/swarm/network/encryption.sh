# shellcheck source-path=components/swarm/network
# Checks that this host's kernel supports encrypted overlay networks.
#
# Variables:
#   ENCRYPTED  true if the overlay network encrypts packets between hosts, otherwise false
. ../../host/library/kernelModule.sh

# require_encryption: exits with an error if the network is encrypted and the kernel lacks ESP.
# Docker itself would create the network on any kernel, and the network would carry no packets.
require_encryption() {
  local esp_state
  if [ "${ENCRYPTED:?}" = false ]; then return 0; fi
  esp_state=$(print_module_state esp4) || exit
  [ "$esp_state" != missing ] ||
    refuse "the kernel of $(hostname) has no ESP (esp4), or modprobe.d disables that module. An encrypted network needs ESP: provide the module, or set no option encrypted and, at public addresses, set dockernet:acceptClearTraffic to true"
}
