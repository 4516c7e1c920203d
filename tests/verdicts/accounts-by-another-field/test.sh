# shellcheck shell=bash
# Rows that change their order are sorted by the field that numbers the accounts, and not by a rank.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 200 --clients 2 --seed 1 -w bank --set workload.max_transfer=10 \
    --set "target.mode=$2" --set 'client.read=GET /bank' --set 'client.answer=*.balance' --set workload.within_ms=500
}
run 0 ibans
run 0 users
run 1 ibans,loses
for mode in richest-first branches; do
  run 2 $mode
  expect_output 'right balances, but not in the order of their accounts'
done
run 1 richest-first,loses
run 2 from-one
expect_output 'numbered from 1'
run 3 no-accounts
expect_output 'the .transfer. request .* never worked.*status 404'
