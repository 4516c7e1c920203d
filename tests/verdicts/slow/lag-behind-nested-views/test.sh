# shellcheck shell=bash
# The invariant returns the same row for 90 s, and the position that it compares is three views away.
require psql
run=(faultrig run ./target.toml --faults none --duration 3s --rate 100 --seed 1)
expect_exit 0 "${run[@]}"
expect_exit 1 "${run[@]}" --set target.step=0
