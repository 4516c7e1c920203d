# shellcheck shell=bash
# A script for a bug report names the server's settings, and does not pass when it cannot run.
expect_exit 1 faultrig run postgres -w append --faults none --duration 4s --rate 200 --seed 1 --attempts 3 \
  --set 'client.isolation=repeatable read' --set 'client.forms=["upsert", "pauses"]' --consistency serializable \
  --set 'target.args=-c enable_seqscan=off'
expect_exit 1 faultrig shrink runs/latest --budget 30s
expect_output 'Settings: .*enable_seqscan=off'

# This psql answers the statements of every transaction with $RESPONSE.
mkdir bin
cat >bin/psql <<'END'
#!/bin/sh
while read -r line; do
  case $line in
    '\echo '*) echo "${line#* }" ;;
    SELECT* | INSERT* | UPDATE*) echo "$RESPONSE" ;;
  esac
done
END
chmod +x bin/psql
scripts=(runs/latest/scripts/*.sh)
script() { expect_exit "$1" env "RESPONSE=$2" "PATH=$PWD/bin:$PATH" bash "${scripts[0]}"; }
script 2 'ERROR:  42501: permission denied for table faultrig_list'
script 2 'ERROR:  25006: cannot execute INSERT in a read-only transaction'
script 2 "ERROR 1142 (42000) at line 3: INSERT command denied"
script 0 'ERROR:  40001: could not serialize access'
script 0 'ERROR 1213 (40001) at line 3: Deadlock found'
script 0 'ERROR 1020 (HY000) at line 3: Record has changed since last read'
script 0 'other rows'
