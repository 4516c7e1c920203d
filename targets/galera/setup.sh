#!/bin/bash
# The first node creates the database in ./db. The others copy it one at a time, because a copy can fail while more
# nodes join. It runs in the node's data folder.
#   setup.sh BASEDIR NODE_NUMBER PORT 'ADDRESS ...'
set -u
basedir=$1 number=$2 port=$3
read -ra addresses <<<"$4"
mkdir db
[ ! -e joining ] || exit 0
if [ "$number" = 1 ]; then
  touch is-first
  echo "ALTER DATABASE test CHARACTER SET utf8mb4;" >utf8.sql # it is created in latin1
  exec mariadb-install-db --no-defaults "--basedir=$basedir" "--datadir=$PWD/db" "--extra-file=$PWD/utf8.sql" \
    --auth-root-authentication-method=normal --skip-name-resolve --innodb-log-file-size=8M
fi
until (: <"/dev/tcp/${addresses[number - 2]}/$port") 2>/dev/null; do sleep 0.2; done
