# shellcheck shell=bash
# {"swapped": false} does not acknowledge a compare-and-set. A field that we do not know must be named.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --seed 1 --set "target.mode=$2" "${@:3}"; }
run 0 swapped
run 0 matchedCount
expect_exit 0 faultrig try ./target.toml
run 1 won
expect_output 'name that field in .client.cas_answer'
expect_exit 1 faultrig try ./target.toml --set target.mode=won
expect_output 'client.cas_answer'
run 0 won --set client.cas_answer=won
expect_exit 0 faultrig try ./target.toml --set target.mode=won --set client.cas_answer=won
