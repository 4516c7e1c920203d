#!/bin/bash
# Creates the database `test` in ./db, and loads a schema into it with mysql. It runs in the node's data folder.
#   setup.sh PROGRAMS [SCHEMA]
# SCHEMA is SQL, such as what mysqldump writes. The default is ./schema.sql.
set -u
programs=$1 schema=${2:-schema.sql}
unset "${!MYSQL_@}"
server=("$programs/mysqld" --no-defaults "--datadir=$PWD/db" --loose-innodb-redo-log-capacity=16M)

cat >init.sql <<'END'
CREATE USER root@'%';
GRANT ALL ON *.* TO root@'%';
CREATE DATABASE test CHARACTER SET utf8mb4;
END
"${server[@]}" --initialize-insecure "--init-file=$PWD/init.sql" || exit
[ -s "$schema" ] || [ ! -e "$schema" ] || exit 0

work=$(mktemp -d -p /tmp) || exit
trap 'rm -rf -- "$work"' EXIT
PATH=$(dirname "$(readlink -f "$programs/mysqld")"):$PATH
command -v mysql >/dev/null || { echo "error: a schema needs mysql, beside mysqld or on PATH" && exit 1; }
# Another home, because even --no-defaults reads ~/.mylogin.cnf.
sql() {
  HOME=$work mysql --no-defaults "--socket=$work/socket" --user=root --default-character-set=utf8mb4 --binary-mode \
    --max-allowed-packet=1G test >/dev/null
}
script() { if [[ $schema = *.gz ]]; then gzip -dc "$schema"; else cat "$schema"; fi; }

# Its log would make the node look ready, so it goes to a file.
"${server[@]}" --skip-networking "--socket=$work/socket" --loose-mysqlx=OFF --skip-log-bin --performance-schema=OFF \
  --character-set-server=utf8mb4 --max-allowed-packet=1G >"$work/log" 2>&1 &
pid=$!
until sql </dev/null 2>/dev/null; do
  kill -0 $pid 2>/dev/null || { cat "$work/log" && exit 1; }
  sleep 0.05
done

script >"$work/schema.sql" || exit
# A dump names the users as whom its triggers and views run, but does not create them.
if ! grep -qai '^CREATE USER' "$work/schema.sql"; then
  # shellcheck disable=SC2016  # SQL's backticks
  grep -aoE 'DEFINER=`[^`]+`@`[^`]+`' "$work/schema.sql" | sort -u |
    sed 's/DEFINER=\(.*\)/CREATE USER IF NOT EXISTS \1; GRANT ALL ON *.* TO \1;/' | sql
fi
sql <"$work/schema.sql" 2>"$work/errors"
status=$?
kill $pid && wait $pid
[ $status != 0 ] || exit 0
tail -n 10 "$work/errors"
echo "${schema##*/}: $(grep -m1 ^ERROR "$work/errors" || tail -n 1 "$work/errors")"
exit 1
