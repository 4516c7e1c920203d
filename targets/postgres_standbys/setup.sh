#!/bin/bash
# The first node creates a UTF-8 database in ./pg, and the others copy it. It runs in the node's data folder.
#   setup.sh PROGRAMS NODE_NUMBER PRIMARY_ADDRESS PORT
set -u
programs=$1 number=$2 primary=$3 port=$4
unset "${!PG@}"
if [ "$number" = 1 ]; then
  # With the C locale, upper() and ILIKE know only ASCII. Not every host has the other one.
  characters=C.UTF-8
  [ -z "$( (LC_ALL=$characters) 2>&1)" ] || characters=C
  exec "$programs/initdb" -D pg -U postgres -A trust -N -E UTF8 --locale=C --lc-ctype="$characters"
fi
until "$programs/pg_basebackup" -h "$primary" -p "$port" -U postgres -D pg -R -c fast 2>/dev/null; do sleep 0.5; done
