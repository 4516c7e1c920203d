# shellcheck shell=bash
# Rows for failed attempts, omitted zeros and too few accounts are not anomalies.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1)

payments=(-w exactly_once --set 'client.read=GET /payments' --set 'client.answer=*.n'
  --set workload.within_ms=500)
expect_exit 0 "${run[@]}" "${payments[@]}"
expect_exit 1 "${run[@]}" "${payments[@]}" --set target.mode=buggy
expect_exit 0 "${run[@]}" "${payments[@]}" --set target.mode=interrupted
# Only the rows that were there before may lack the field.
expect_exit 0 "${run[@]}" "${payments[@]}" --set target.mode=fixtures
expect_exit 3 "${run[@]}" "${payments[@]}" --set target.mode=fixtures --set 'client.answer=*.m'
expect_output 'expected field'
# An unpaid row is a failed attempt if a request failed. Otherwise it may be a second invoice.
expect_exit 0 "${run[@]}" "${payments[@]}" --set target.mode=attempts
expect_exit 2 "${run[@]}" "${payments[@]}" --set target.mode=invoices
expect_output 'may be a duplicate or a failed attempt'
expect_exit 2 "${run[@]}" "${payments[@]}" --set target.mode=one-paid-fixture
expect_output 'may be a duplicate or a failed attempt'

bank=(-w bank --set 'client.read=GET /accounts' --set 'client.answer=*.balance'
  --set workload.total=10 --set workload.within_ms=500 --set workload.max_transfer=1)
expect_exit 0 "${run[@]}" "${bank[@]}"
expect_output 'lists only 5 accounts'
expect_exit 1 grep -q malformed runs/latest/history.jsonl
expect_exit 0 faultrig try ./target.toml "${bank[@]}"
expect_output 'only 5 of 8 accounts'
expect_exit 1 "${run[@]}" "${bank[@]}" --settle 2s --set target.mode=buggy
expect_exit 2 "${run[@]}" "${bank[@]}" --set target.mode=any-destination
expect_output 'lists only 5 accounts'
