# shellcheck shell=bash
# A bank that starts with other accounts, or returns them in another form, has not lost money.
require python3
run=(faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1)
expect_exit 0 "${run[@]}" --set target.mode=strings
expect_exit 3 "${run[@]}" --set target.mode=rows
expect_output 'client.answer. can select'
expect_exit 0 "${run[@]}" --set target.mode=rows --set 'client.answer=*.balance'
expect_exit 3 "${run[@]}" --set workload.total=1000
expect_output 'set .workload.accounts. and .workload.total.'
expect_exit 1 "${run[@]}" --set target.mode=charges-a-fee
expect_output 'INVALID: bank A wrong total'
expect_exit 0 "${run[@]}" --clients 21
expect_output '.strict-serializable. was not checked'
