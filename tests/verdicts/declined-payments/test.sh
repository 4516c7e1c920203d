# shellcheck shell=bash
# A row that records a rejection is no effect of the request. A row that says "paid" is one.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 60 --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 0 faultrig check runs/latest
expect_exit 0 "${run[@]}" -w set
expect_exit 1 "${run[@]}" --set target.status=paid
expect_output 'took effect, although it was rejected'
