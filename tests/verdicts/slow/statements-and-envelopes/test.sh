# shellcheck shell=bash
require python3
run() { expect_exit "$1" faultrig run "./$2.toml" --faults none --duration 3s --settle 2s --rate 60 --seed 1 "${@:3}"; }
# An explicit transaction counts as done, and the wrong result of a statement is not blamed on the database.
run 0 sql
run 2 sql --set 'client.cas=db: UPDATE kv SET v = {to} WHERE k = {key} AND v = {from}; SELECT v FROM kv WHERE k = {key}'
expect_output 'its results were misread'
run 2 sql -w queue
expect_output 'may have returned row IDs'
run 0 http
run 0 http -w bank --set workload.accounts=5 --set workload.total=100 --set 'client.read=GET /accounts' \
  --set 'client.answer=data.*.attributes.balance'
