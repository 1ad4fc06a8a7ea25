set -eu
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  printf '%s\n' "${POSTGRES_PASSWORD:-unused}" | initdb --no-sync --pwfile=/dev/stdin
  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
fi
exec postgres -h 0.0.0.0
