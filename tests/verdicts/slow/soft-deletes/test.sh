# shellcheck shell=bash
# A deleted row that is returned with a mark has not come back, but one without it has.
require python3
run=(faultrig run ./target.toml --faults none --duration 2s --rate 100 --seed 1)
expect_exit 2 "${run[@]}"
expect_output 'marks a deleted row'
expect_exit 1 "${run[@]}" --set target.mode=buggy
