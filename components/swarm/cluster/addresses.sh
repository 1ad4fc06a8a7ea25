# shellcheck source-path=components/swarm/cluster
# Prints two lines: this host's IPv4 addresses, and the engine's two addresses in its swarm. The
# second line is `none` without a swarm, and `unknown` if the engine does not answer. A third line
# follows if a setting keeps the engine out of a swarm.
. ../../host/library/advertised.sh
. ../../host/machines/addresses.sh
. ./excluded.sh

dockernet_list_addresses | sort -u | paste -sd ' ' -

advertised=
if command -v docker >/dev/null; then
  advertised=$(print_swarm_addresses 2>/dev/null) || advertised=unknown
fi
echo "${advertised:-none}"

if [ -z "$advertised" ]; then
  # The host may have no engine yet. node.sh checks the settings again.
  (print_excluding_setting) || :
fi
