# shellcheck shell=bash
# SQL and Redis requests that decline by doing nothing, and two queries that hide their rows.
run() { expect_exit "$1" faultrig run "./$2.toml" --faults none --duration 3s --settle 2s --rate 80 --seed 1 "${@:3}"; }
run 0 sql
run 1 sql --set 'client.release=db: UPDATE locks SET owner = NULL WHERE name = {key} AND {owner} >= 0'
run 3 sql -w queue
expect_output 'lacks RETURNING'
run 2 sql -w delivery --set workload.within_ms=500
expect_output 'selects rows by their age'
run 0 redis
run 0 redis --set "client.write=db: SET k{key} {value} NX"
