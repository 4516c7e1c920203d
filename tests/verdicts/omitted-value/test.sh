# shellcheck shell=bash
# Reads that lack the value's field must not hide a loss.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --rate 300 --clients 2 --settle 1s --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 0 "${run[@]}" --set target.mode=busy
expect_exit 1 "${run[@]}" --set target.mode=forgets
expect_exit 2 "${run[@]}" --set target.mode=damages
expect_output 'lost or damaged'
