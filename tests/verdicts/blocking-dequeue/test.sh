# shellcheck shell=bash
# A dequeue that blocks on an empty queue is no failure to recover. One that leaves items behind is.
require python3
run=(faultrig run ./target.toml --faults none --duration 3s --settle 2s --rate 40 --seed 1)
expect_exit 2 "${run[@]}" --set workload.dequeue_weight=9 --set workload.enqueue_weight=1
expect_output 'he queue may simply be empty'
expect_exit 1 "${run[@]}" --set workload.dequeue_weight=1 --set workload.enqueue_weight=3 --set target.mode=jams
expect_output 'INVALID'
