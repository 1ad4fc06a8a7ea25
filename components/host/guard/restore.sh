# shellcheck source-path=components/host/guard
# Writes the rules of dockernet's port guard before each start of the Docker engine.
. ../../internal/shell/path.sh
. ./rules.sh

lock_claims || exit
apply_claims
