#!/bin/sh
# Advances the projection once a second: worker.sh DATABASE_URL STEP
while true; do
  echo "UPDATE projections SET pos = least(pos + $2, (SELECT count(*) FROM events)); SELECT pg_sleep(1);"
done | psql --quiet --output=/dev/null --set=ON_ERROR_STOP=1 "$1"
