# shellcheck shell=bash
# A lock may respond with its holder, a compare-and-set with the old value, and an empty queue with a zero.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 -w "$2" --set "target.mode=$3" "${@:4}"; }
run 2 lock plain
expect_output 'field .owner. differs from the request'
run 1 lock shares-locks
run 2 register tells-state --clients 1
expect_output 'may be refusals'
run 1 register tells-state,loses
run 0 queue flags
run 0 queue plain
