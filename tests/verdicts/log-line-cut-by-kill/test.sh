# shellcheck shell=bash
# A kill leaves half a log line, which is not a report of a state.
expect_exit 0 faultrig run ./target.toml --plan plan.toml --seed 1
expect_output 'invariants'
grep -q 'hash 2a7 \[faultrig: the process ended here\]$' runs/latest/nodes/n1/log.txt || fail "no line was cut"
