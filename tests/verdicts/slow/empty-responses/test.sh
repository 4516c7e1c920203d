# shellcheck shell=bash
# An empty list, null, an empty object and status 404 all say that there is no value.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 60 --seed 1 --set "target.mode=$2" "${@:3}"; }
for mode in list nil object 404; do
  run 0 $mode
  expect_exit 0 faultrig try ./target.toml --set target.mode=$mode
done
run 0 list -w register
expect_output ' 0 failed, 0 unknown'
for mode in lossy-list lossy-404; do
  run 1 $mode --set workload.within_ms=1000
  expect_output 'INVALID: total-queue'
done
# A wrong path also gives 404.
run 3 404 --set 'client.dequeue=POST /deque' --settle 1s
expect_output 'the .dequeue. request'
expect_exit 1 faultrig try ./target.toml --set 'client.dequeue=POST /peek'
expect_output 'returned the same item again'
