# shellcheck shell=bash
# A queue that declares `linearizable` may not claim to be empty. A wrong dequeue request is named.
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration 1s --rate 100 --seed 1 --settle 1s "${@:2}"; }
run 1 --set 'client.dequeue=POST /peek'
expect_output 'client.dequeue. only peeks'
run 1 --set 'client.dequeue=POST /keys/other'
expect_output 'lead to different queues'
run 0 --set target.mode=shy-list --set workload.quiet_ms=200
sed -i '1a consistency = ["linearizable"]' target.toml
run 0
expect_output 'checks linearizable'
run 1 --set target.mode=shy-list --set workload.quiet_ms=200
expect_output 'INVALID: linearizable'
run 0 --clients 21
expect_output '.linearizable. was not checked, since that may not end with more than 20 clients'
