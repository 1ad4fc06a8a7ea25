# shellcheck source-path=components/host/docker
# Writes the rules of dockernet's bridge filter before each start of the Docker engine.
. ../../internal/shell/path.sh
. ./filterRules.sh

apply_filter
