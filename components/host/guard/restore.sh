# shellcheck shell=sh
# Writes the rules of dockernet's port guard before each start of the Docker engine.
# shellcheck source=components/internal/shell/path.sh
. ../../internal/shell/path.sh
# shellcheck source=components/host/guard/rules.sh
. ./rules.sh

lock_claims || exit
apply_claims
