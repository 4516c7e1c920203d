# shellcheck shell=bash
# {"swapped": false} does not acknowledge a compare-and-set, whatever the field is called. A server
# that never compares is invalid even if no two requests overlap.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --rate 150 --clients 1 --seed 1 \
    --set workload.readers=0 --set "target.mode=$2" "${@:3}"
}
run 0 swapped
run 0 matchedCount
expect_exit 0 faultrig try ./target.toml
run 0 won
grep -q 'status 200.*won' runs/latest/history.jsonl || fail "no compare-and-set was declined"
run 0 won --set client.cas_answer=won
expect_exit 0 faultrig try ./target.toml --set target.mode=won --set client.cas_answer=won
run 1 unconditional
expect_output 'Either the system ignores the condition'
expect_exit 1 faultrig try ./target.toml --set target.mode=unconditional
