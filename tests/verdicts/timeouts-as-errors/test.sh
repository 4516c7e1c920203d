# shellcheck shell=bash
# Error 0 is a timeout like any other.
require python3
run() {
  expect_exit "$1" faultrig run ./target.toml --faults none --duration 2s --settle 1s --rate 40 --clients 3 \
    --seed 1 --set workload.within_ms=500 --set "target.mode=$2" "${@:3}"
}
run 2 runs-empty --set workload.dequeue_weight=4
expect_output 'he queue may simply be empty'
run 2 never-dequeues
expect_output 'o dequeue ever returned an item'

# A bank's first read is repeated, since losses cannot be found without it.
run 0 correct -w bank
run 1 loses -w bank
expect_output 'transfer was lost or applied twice'
run 2 fails-at-first -w bank
expect_output 'no read succeeded before the first transfer'

run 2 never-forms -w bank --timeout 200ms
expect_output 'n1 logged: ERROR expected 5 servers'
