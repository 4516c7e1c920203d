#!/bin/sh
# Runs a program of MariaDB without its option files, and tells it where it is installed.
#   in_basedir.sh FOLDER PROGRAM ARGUMENT...
program=$(readlink -f "$(PATH=$1:$1/bin:$1/sbin command -v "$2")") || { echo "there is no $2 in $1" >&2; exit 127; }
shift 2
exec "$program" --no-defaults --basedir="${program%/*/*}" "$@"
