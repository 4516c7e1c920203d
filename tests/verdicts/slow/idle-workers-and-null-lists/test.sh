# shellcheck shell=bash
require python3
run() { expect_exit "$1" faultrig run ./target.toml --faults none --duration "$2" --settle 3s --rate 50 --seed 1 "${@:3}"; }
# Null is an empty list, but a list that is always null is a mistake in the setup.
expect_exit 0 faultrig try ./target.toml
run 0 9s --set target.mode=slow
run 2 2s -w set --set 'client.read=GET /other'
expect_output 'null in place of a list'
# From a server that sends [] for an empty list, null proves no loss.
run 2 3s -w set --consistency linearizable --set 'client.read=GET /flaky'
expect_output 'expected a list, got null'
# A worker that has never worked is not blamed in any workload, but one that loses work is.
counter=(-w counter --set 'client.add=POST /add {delta}' --set 'client.read=GET /sum')
expect_exit 0 faultrig try ./target.toml "${counter[@]}" --set target.mode=slow
run 2 3s "${counter[@]}" --set target.mode=miswired
expect_output 'worker may never have worked.*cannot reach the queue'
run 2 3s -w set --set 'client.read=GET /rows' --set 'client.answer=*.n' --set target.mode=miswired
run 1 3s "${counter[@]}" --set target.mode=loses
# A database at its default address is a wrong setting, but a missing collector of traces is none.
run 2 3s --set target.mode=loses-at-5432
expect_output 'worker cannot use a service that it needs'
run 1 3s --set target.mode=loses-at-4317
run 1 3s --set target.mode=loses-a-card
# The worker is stopped before what it depends on, so its log has no errors from the shutdown.
tail -n 1 runs/latest/nodes/worker/log.txt | grep -q 'card authentication' || fail 'the API was stopped first'
# "duplicate": false does not turn a failure into a success.
run 0 3s --set target.mode=busy
run 0 3s --set 'client.read=GET /rows' --set 'client.answer=*.n'
expect_output 'only row has a mark such as "failed"'
