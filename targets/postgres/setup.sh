#!/bin/bash
# Creates a UTF-8 database in ./pg, and loads a schema into it with psql. It runs in the node's data folder.
#   setup.sh PROGRAMS [SCHEMA]
# SCHEMA is SQL, or any format of pg_dump. The default is ./schema.sql.
set -u
programs=$1 schema=${2:-schema.sql}
unset "${!PG@}"
server=$(readlink -f "$programs/postgres")
export PATH=${server%/*}:$PATH

create_database() {
  # With the C locale, upper() and ILIKE know only ASCII. Not every host has the other one.
  local characters=C.UTF-8
  [ -z "$( (LC_ALL=$characters) 2>&1)" ] || characters=C
  "$programs/initdb" -D pg -U postgres -A trust -N -E UTF8 --locale=C --lc-ctype="$characters"
}

create_database || exit
[ -d "$schema" ] || [ -s "$schema" ] || [ ! -e "$schema" ] || exit 0

work=$(mktemp -d -p /tmp) || exit
trap 'rm -rf -- "$work"' EXIT
export PGHOST=$work PGUSER=postgres PGDATABASE=postgres PGCLIENTENCODING=UTF8
sql() { psql --no-psqlrc --quiet --set ON_ERROR_STOP=1 "$@" >/dev/null; }

# Its log would make the node look ready, so it goes to a file.
start_server() {
  "$programs/postgres" -D pg -h '' -k "$work" -c fsync=off >"$work/log" 2>&1 &
  pid=$!
  until sql -c '' 2>/dev/null; do
    kill -0 $pid 2>/dev/null || { cat "$work/log" && exit 1; }
    sleep 0.05
  done
}

stop_server() { kill $pid && wait $pid; }

# Sets `script` to a file of plain SQL that this psql can read.
prepare_script() {
  script=$schema
  if [ -d "$schema" ] || pg_restore --list "$schema" >/dev/null 2>&1; then
    script=$work/${schema##*/}
    pg_restore --file "$script" "$schema" || exit
  elif [[ $schema = *.gz ]]; then
    script=$work/${schema##*/}
    gzip -dc "$schema" >"$script" || exit
  elif cmp -s -n 5 "$schema" <(echo PGDMP); then
    pg_restore --list "$schema" # says why it cannot read the archive
    exit 1
  fi
  # Lines are emptied, so that errors keep their numbers.
  local edits=()
  if head -n 10 "$script" | grep -aq '^-- PostgreSQL database dump' && grep -aq '^-- Name: ' "$script"; then
    # The new database has nothing for --clean to drop.
    edits+=(-e '1,/^-- Name: /{/^DROP SCHEMA public;/!s/^(DROP |ALTER .* DROP |SELECT pg_catalog.lo_unlink).*//}')
    edits+=(-e 's/^CREATE DATABASE postgres WITH .*//')
  fi
  # pg_dump has written these two commands since August 2025.
  if grep -aq '^\\restrict ' "$script" && ! sql -c '\restrict key' 2>/dev/null; then
    edits+=(-e 's/^\\(un)?restrict [[:alnum:]]+\r?$//')
  fi
  [ ${#edits[@]} -gt 0 ] || return 0
  mkdir "$work/edited"
  LC_ALL=C sed -E "${edits[@]}" "$script" >"$work/edited/${schema##*/}" || exit
  script=$work/edited/${schema##*/}
}

# A dump may create objects as their owners, before it grants them the right to.
load_schema() {
  local role
  for role in "${roles[@]}"; do sql --set role="$role" <<<'CREATE ROLE :"role" LOGIN SUPERUSER' || return; done
  sql "${transaction[@]}" --file "$script" || return
  for role in "${roles[@]}"; do sql --set role="$role" <<<'ALTER ROLE :"role" NOSUPERUSER' || return; done
}

command -v psql >/dev/null || { echo "error: a schema needs psql, beside $server or on PATH" && exit 1; }
start_server
prepare_script
# A dump names its owners but does not create them, and CREATE DATABASE cannot run in a transaction. After either
# error the schema is loaded again, into a new database.
roles=() transaction=(--single-transaction)
until load_schema 2>"$work/errors"; do
  stop_server
  error=$(grep -m1 -E '(ERROR|FATAL|error): ' "$work/errors" || tail -n 1 "$work/errors")
  if [[ $error =~ role\ \"(.*)\"\ does\ not\ exist$ && " ${roles[*]} " != *" ${BASH_REMATCH[1]} "* ]]; then
    roles+=("${BASH_REMATCH[1]}")
  elif [ ${#transaction[@]} -gt 0 ] && [[ $error = *"transaction block"* || $error = *"unsafe use of new value"* ]]; then
    transaction=()
  else
    tail -n 10 "$work/errors"
    echo "${error#"psql:${script%"${script##*/}"}"}"
    exit 1
  fi
  rm -rf pg && create_database >/dev/null || exit
  start_server
done
stop_server
